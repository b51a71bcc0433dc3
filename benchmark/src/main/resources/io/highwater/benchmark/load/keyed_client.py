"""The process behind LibrdkafkaClient. Arguments: SERVERS TOPIC PARTITIONS acked|read.

For each input line "RECORDS_PER_SECOND RECORDS MAX_P99_MS" it writes keyed records, and prints one line: how many it has
sent, its CPU time, and latencies, both in microseconds. A latency begins when the record is due. It ends with its input.
"""

import struct
import sys
import threading
import time
from functools import partial

from confluent_kafka import Consumer, Producer

MAX_WAIT_S = 120
# A callback for each record would make Python the limit at high rates.
MAX_TIMED_PER_SECOND = 5_000
DUE = struct.Struct("d292x")
UNTIMED = DUE.pack(0)
KEYS = [str(number).encode() for number in range(10_007)]

servers, topic, partitions, until = sys.argv[1:]
connection = {"bootstrap.servers": servers, "log_level": 2}
producer = Producer(connection)
latencies = []
errors = []
received = threading.Semaphore(0)


def on_acknowledged(due, error, _message):
    if error:
        errors.append(error)
    elif until == "acked":
        latencies.append(time.monotonic() - due)


def read():
    consumer = Consumer({**connection, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll()
        if message.error():
            errors.append(message.error())
            continue
        (due,) = DUE.unpack(message.value())
        if due:
            latencies.append(time.monotonic() - due)
        received.release()


def write(per_second, records, max_p99_s):
    """Returns how many it has sent: fewer if so many were late that the p99 must exceed max_p99_s."""
    stride = -(-per_second // MAX_TIMED_PER_SECOND)
    produce, key_count = producer.produce, len(KEYS)
    start = time.monotonic()
    sent = checked = late = 0
    while sent < records and not errors and time.monotonic() - start < MAX_WAIT_S:
        end = min(records, sent + 1_000, int((time.monotonic() - start) * per_second) + 1)
        try:
            while sent < end:
                if sent % stride:
                    produce(topic, UNTIMED, KEYS[sent % key_count])
                else:
                    due = start + sent / per_second
                    produce(topic, DUE.pack(due), KEYS[sent % key_count], on_delivery=partial(on_acknowledged, due))
                sent += 1
        except BufferError:
            producer.poll(0.01)
        is_behind = time.monotonic() - start - sent / per_second > 0.001
        producer.poll(0 if is_behind else 0.001)
        news = latencies[checked:]
        checked += len(news)
        late += sum(seconds > max_p99_s for seconds in news)
        if late > records / stride / 100:
            break
    return sent


def finish(records):
    # flush() would cut the linger of the last records short.
    deadline = time.monotonic() + MAX_WAIT_S
    while len(producer) and time.monotonic() < deadline:
        producer.poll(0.01)
    if len(producer) or errors:
        sys.exit(f"{len(producer)} records are not acknowledged; first error: {errors[:1]}")
    if until == "read" and not all(received.acquire(timeout=MAX_WAIT_S) for _ in range(records)):
        sys.exit("the group has not read all records")


if until == "read":
    threading.Thread(target=read, daemon=True).start()
for index in range(int(partitions)):
    producer.produce(topic, UNTIMED, partition=index)
finish(int(partitions))
print(partitions, 0, flush=True)
for line in sys.stdin:
    rate, count, max_p99_ms = map(int, line.split())
    latencies.clear()
    cpu = time.process_time()
    count = write(rate, count, max_p99_ms / 1e3)
    finish(count)
    print(count, *(round(seconds * 1e6) for seconds in [time.process_time() - cpu, *latencies]), flush=True)
