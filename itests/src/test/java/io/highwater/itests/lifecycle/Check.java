package io.highwater.itests.lifecycle;

import io.highwater.itests.rig.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/** Reads all topics and compares them with the model. */
final class Check {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final int EVENTS = 20;

    private final TestedCluster tested;

    Check(TestedCluster tested) {
        this.tested = tested;
    }

    void run() throws Exception {
        tested.transactions().awaitMarkers();
        topics(tested.admin());
        logs();
        offsets(tested.admin());
    }

    /** For a backup that was made after the last change. */
    void runOnRestored(ProcessCluster restored) throws Exception {
        topics(restored.admin());
        try (KafkaConsumer<String, byte[]> consumer = consumer(Map.of("bootstrap.servers", restored.servers()))) {
            tested.forEachLog(log ->
                    checkTombstones(log, () -> log.checkRestored(read(consumer, log, LongUnaryOperator.identity()))));
        }
        offsets(restored.admin());
    }

    /** Waits, because a broker may get the last change a little later than the response of the controller. */
    private void topics(Admin admin) {
        Map<String, Integer> expected = new TreeMap<>();
        tested.topics().forEach((name, topic) -> expected.put(name, topic.logs().size()));
        Awaitility.await("topics and their partitions")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> topicsFound(admin), expected::equals);
    }

    private Map<String, Integer> topicsFound(Admin admin) throws Exception {
        var names = ClientFutures.of(admin.listTopics().names());
        Map<String, Integer> found = new TreeMap<>();
        ClientFutures.of(admin.describeTopics(names).allTopicNames())
                .forEach((name, topic) -> found.put(name, topic.partitions().size()));
        found.remove(TieredTopics.METADATA_TOPIC); // as in Kafka, it is not marked as internal
        return found;
    }

    private void logs() {
        try (KafkaConsumer<String, byte[]> consumer = consumer(tested.connection())) {
            tested.forEachLog(log -> log(consumer, log));
        }
    }

    private void log(KafkaConsumer<String, byte[]> consumer, ExpectedLog log) {
        awaitStableOffsets(log);
        try {
            compare(consumer, log);
        } catch (AssertionError e) {
            throw new AssertionError(
                    "%s; read once more: %s%nfiles: %s%nevents:%n%s"
                            .formatted(e.getMessage(), onceMore(consumer, log), files(log), events(log)),
                    e);
        }
    }

    /** Followers too: a transaction that stays open there would stop consumers after the next election. */
    private void awaitStableOffsets(ExpectedLog log) {
        if (log.hasTransactions()) {
            long stableEnd = log.stableEnd();
            ClientFutures.await(
                    "%s has no open transaction below %d, so no last stable offset is lower"
                            .formatted(log.name(), stableEnd),
                    () -> tested.state(log).replicas().values().stream()
                            .map(replica -> replica.lastStableOffset())
                            .toList(),
                    offsets -> offsets.stream().allMatch(offset -> offset >= stableEnd));
        }
    }

    private void compare(KafkaConsumer<String, byte[]> consumer, ExpectedLog log) {
        checkTombstones(log, () -> readAndCheck(consumer, log));
    }

    private static void checkTombstones(ExpectedLog log, Supplier<Set<Long>> readAndCheck) {
        Set<Long> deleted = new TreeSet<>(readAndCheck.get());
        if (!deleted.isEmpty()) {
            deleted.retainAll(readAndCheck.get());
        }
        if (!deleted.isEmpty()) {
            throw new AssertionError("%s has lost the tombstones for the records at %s".formatted(log.name(), deleted));
        }
    }

    private Set<Long> readAndCheck(KafkaConsumer<String, byte[]> consumer, ExpectedLog log) {
        long localStart = tested.isTiered(log) ? localStart(log) : 0;
        ReadLog read = read(consumer, log, log::reachableEnd);
        if (read.records().stream().anyMatch(record -> record.offset() < localStart)) {
            tested.coverage().add(Coverage.Event.REMOTE_RECORD_READ);
        }
        tested.onTimePassed();
        if (read.start() > 0) {
            tested.coverage().add(Coverage.Event.LOG_START_RAISED);
        }
        if (read.end() > Integer.MAX_VALUE) {
            tested.coverage().add(Coverage.Event.OFFSET_LIMIT);
        }
        Set<Long> deleted = log.check(read, tested.coverage());
        tested.shareGroup().check(log, read);
        return deleted;
    }

    private long localStart(ExpectedLog log) {
        return ClientFutures.await(
                "the local start of " + log.name(), () -> TieringSteps.localStart(tested, log), offset -> true);
    }

    private String events(ExpectedLog log) {
        List<String> events = tested.cluster().lastEvents().stream()
                .filter(event -> event.contains(log.name() + " "))
                .toList();
        return String.join("\n", events.subList(Math.max(0, events.size() - EVENTS), events.size()));
    }

    private String files(ExpectedLog log) {
        try {
            return tested.disks().filesOf(log.name().toString());
        } catch (IOException | UncheckedIOException e) {
            return e.toString(); // files are deleted while they are listed
        }
    }

    /** Reads again, to see whether records are lost or only could not be read at that moment. */
    private String onceMore(KafkaConsumer<String, byte[]> consumer, ExpectedLog log) {
        try {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            compare(consumer, log);
            return "all records were read";
        } catch (AssertionError | RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static KafkaConsumer<String, byte[]> consumer(Map<String, Object> connection) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(
                Map.of("auto.offset.reset", "none", "fetch.max.wait.ms", 10, "isolation.level", "read_committed"));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer());
    }

    private static ReadLog read(
            KafkaConsumer<String, byte[]> consumer, ExpectedLog log, LongUnaryOperator reachableEnd) {
        TopicPartition partition = log.name();
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        List<TopicPartition> one = List.of(partition);
        consumer.assign(one);
        while (true) {
            long start = Objects.requireNonNull(consumer.beginningOffsets(one).get(partition));
            long end = Objects.requireNonNull(consumer.endOffsets(one).get(partition));
            List<ConsumerRecord<String, byte[]>> records = new ArrayList<>();
            long reachable = reachableEnd.applyAsLong(end);
            consumer.seek(partition, start);
            try {
                while (consumer.position(partition) < reachable) {
                    if (System.nanoTime() > deadlineNanos) {
                        throw new AssertionError("%s: %d records were read within %d s, from %d of a log %d..%d"
                                .formatted(
                                        partition,
                                        records.size(),
                                        TIMEOUT.toSeconds(),
                                        consumer.position(partition),
                                        start,
                                        end));
                    }
                    records.addAll(consumer.poll(Duration.ofMillis(100)).records(partition));
                }
                return new ReadLog(start, end, consumer.position(partition), records);
            } catch (OffsetOutOfRangeException e) {
                // Retention has deleted the first records: read again from the new log start.
                if (System.nanoTime() > deadlineNanos) {
                    throw new AssertionError(partition + " cannot be read from its log start", e);
                }
            }
        }
    }

    /** Compares committed offsets of existing partitions only, because consumers cannot get others. */
    private void offsets(Admin admin) throws Exception {
        List<TopicPartition> all = new ArrayList<>();
        tested.forEachLog(log -> all.add(log.name()));
        for (Map.Entry<String, Map<TopicPartition, Long>> group :
                tested.committed().entrySet()) {
            Map<TopicPartition, Long> found = new HashMap<>();
            ClientFutures.of(admin.listConsumerGroupOffsets(
                                    Map.of(group.getKey(), new ListConsumerGroupOffsetsSpec().topicPartitions(all)))
                            .partitionsToOffsetAndMetadata(group.getKey()))
                    .forEach((partition, offset) -> {
                        if (offset != null) {
                            found.put(partition, offset.offset());
                        }
                    });
            if (!found.equals(group.getValue())) {
                throw new AssertionError("group %s has committed %s, but the broker returns %s"
                        .formatted(group.getKey(), group.getValue(), found));
            }
        }
    }
}
