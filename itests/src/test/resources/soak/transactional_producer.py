"""A transactional producer of librdkafka. Reads one command from each line, and prints "ok" or the error."""

import faulthandler
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

servers, transactional_id, topic, timeout = sys.argv[1:]
seconds = float(timeout)
producer = Producer(
    {
        "bootstrap.servers": servers,
        "transactional.id": transactional_id,
        "transaction.timeout.ms": 600_000,
        "reconnect.backoff.max.ms": 200,
        "retry.backoff.max.ms": 200,
        "log_level": 0,
    }
)


def send(partition, value):
    results = []
    producer.produce(topic, value, partition=int(partition), on_delivery=lambda error, _: results.append(error))
    producer.flush(seconds)
    if results != [None]:
        raise KafkaException(results)


def send_offset():
    group = Consumer({"group.id": transactional_id, "log_level": 0}).consumer_group_metadata()
    producer.send_offsets_to_transaction([TopicPartition(topic, 0, 0)], group, seconds)


commands = {
    "init": lambda: (producer.list_topics(topic, seconds), producer.init_transactions(seconds)),
    "begin": producer.begin_transaction,
    "send": send,
    "offset": send_offset,
    "commit": lambda: producer.commit_transaction(seconds),
}
for line in sys.stdin:
    name, *arguments = line.split()
    faulthandler.dump_traceback_later(2 * seconds, exit=True)  # librdkafka can outlast its own timeout
    try:
        commands[name](*arguments)
        print("ok", flush=True)
    except (KafkaException, SystemError) as error:  # flush() raises the second one after a fatal error
        print(repr(error), flush=True)
    faulthandler.cancel_dump_traceback_later()
