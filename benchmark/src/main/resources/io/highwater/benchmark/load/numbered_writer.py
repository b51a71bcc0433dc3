"""The librdkafka producer of the section on outages. Arguments: SERVERS TOPIC [NAME=VALUE]...

For each input line "PARTITION KEY VALUE" it sends a record, and later prints "VALUE ok" or "VALUE failed". It ends with
its input.
"""

import sys
import threading

from confluent_kafka import Producer

servers, topic, *settings = sys.argv[1:]
producer = Producer({"bootstrap.servers": servers, "log_level": 2, **dict(each.split("=") for each in settings)})


def on_answered(error, message):
    print(message.value().decode(), "failed" if error else "ok", flush=True)


def poll():
    while True:
        producer.poll(1)


threading.Thread(target=poll, daemon=True).start()
for line in sys.stdin:
    partition, key, value = line.split()
    producer.produce(topic, value, key, int(partition), on_delivery=on_answered)
