"""For ClearIT: writes each line of its input to a topic, and prints each record of that topic."""

import os
import sys
import threading

from confluent_kafka import Consumer, Producer

servers, topic = sys.argv[1:]


def write() -> None:
    producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True, "log_level": 0})
    for line in sys.stdin:
        producer.produce(topic, key=line.strip(), value=line.strip())
        producer.flush()
    os._exit(0)


threading.Thread(target=write).start()
consumer = Consumer(
    {"bootstrap.servers": servers, "group.id": "librdkafka", "auto.offset.reset": "earliest", "log_level": 0}
)
consumer.subscribe([topic])
while True:
    record = consumer.poll(1)
    if record is not None and not record.error():
        print((record.value() or b"").decode(), flush=True)
