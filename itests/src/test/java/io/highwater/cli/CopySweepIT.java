package io.highwater.cli;

import static io.highwater.cli.StoredTopics.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded histories of a copy between two single nodes. Whatever happens, the target gets no record twice, and exit code 0
 * means that it equals the source. {@code -Dhighwater.copy.histories=60} is the long form, and {@code -Dseed=N} repeats one.
 */
@Tag("long")
@Tag("gate")
class CopySweepIT {
    private static final int HISTORIES = Integer.getInteger("highwater.copy.histories", 2);
    private static final int ROUNDS = 6;
    private static final int PARTITIONS = 2;
    private static final int KEYS = 12;

    private static StoredTopics from;
    private static StoredTopics to;

    private Random random;
    private String topic;
    private String options;
    private boolean isCompacted;
    private Map<String, String> settings;

    /** Each value begins with its index here. */
    private final List<RecordMetadata> written = new ArrayList<>();

    private final List<String> story = new ArrayList<>();
    private boolean mayStop;
    private boolean mayMiss;

    private enum Event {
        NOTHING,
        RETENTION_OR_COMPACTION,
        SOURCE_IS_KILLED,
        TARGET_IS_KILLED,
        SOURCE_LOSES_POWER,
        TARGET_LOSES_POWER,
        SOURCE_IS_CREATED_AGAIN
    }

    @BeforeAll
    static void start() {
        from = node();
        to = node();
    }

    private static StoredTopics node() {
        return new StoredTopics(HighwaterTestCluster.builder()
                .config("log.cleaner.backoff.ms", "50")
                .config("offsets.topic.num.partitions", "1")
                .config("producer.id.expiration.ms", "1000")
                .config("producer.id.expiration.check.interval.ms", "200")
                .start());
    }

    @AfterAll
    static void stop() {
        from.close();
        to.close();
    }

    static LongStream seeds() {
        return Long.getLong("seed") == null ? LongStream.range(0, HISTORIES) : LongStream.of(Long.getLong("seed"));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theTargetEqualsTheSourceOrTheExitCodeIsNotZero(long seed) throws Exception {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        topic = "history" + seed;
        options = List.of("", " --offset 0", "", " --repartition").get((int) (seed % 4));
        isCompacted = seed % 4 != 3 && random.nextBoolean();
        settings = new HashMap<>(Map.of("max.message.bytes", "1500", "retention.ms", "-1"));
        if (isCompacted) {
            settings.putAll(Map.of(
                    "cleanup.policy",
                    "compact",
                    "segment.ms",
                    "200",
                    "min.cleanable.dirty.ratio",
                    "0",
                    "delete.retention.ms",
                    random.nextInt(3) == 0 ? "300" : "86400000"));
        }
        story.add("seed " + seed + options + " " + settings);
        from.cluster.createTopic(topic, PARTITIONS, 1, settings);
        for (int round = 0; round < ROUNDS; round++) {
            write();
            if (random.nextInt(3) > 0) {
                disturbedCopy();
            }
            happen(anyEvent());
            write();
            int present = written.size();
            judge(copy(), present, true);
        }
        from.delete(topic);
        to.admin.deleteTopics(to.admin.listTopics().names().get()).all().get();
    }

    private Event anyEvent() {
        return random.nextBoolean()
                ? List.of(Event.NOTHING, Event.RETENTION_OR_COMPACTION).get(random.nextInt(2))
                : List.of(Event.values()).get(random.nextInt(Event.values().length));
    }

    /** One of its writes is held. Then the copy is killed, and that write arrives late; or something else happens. */
    private void disturbedCopy() throws Exception {
        int present = written.size();
        var selection = to.cluster
                .requests("PRODUCE")
                .fromClient("highwater-copy")
                .nth(options.isEmpty() ? 1 : 1 + random.nextInt(3));
        boolean isKilled = random.nextBoolean();
        Event event = anyEvent();
        var run = new FutureTask<>(this::copy);
        Thread thread = new Thread(run);
        try (HeldRequests held = selection.hold()) {
            thread.start();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> run.isDone() || held.count() > 0);
            if (isKilled) {
                story.add("the copy is killed");
                thread.interrupt();
                thread.join();
            } else {
                happen(event);
            }
        }
        if (!isKilled) {
            judge(run.get(), present, false);
        }
    }

    private CommandRun copy() {
        return from.run("copy " + topic + options + " --to-bootstrap-server " + to.cluster.bootstrapServers());
    }

    private void happen(Event event) throws Exception {
        story.add(event.name());
        switch (event) {
            case NOTHING -> {}
            case RETENTION_OR_COMPACTION -> {
                if (isCompacted) {
                    awaitCompaction();
                } else {
                    from.deleteBefore(topic, random.nextLong(from.offset(topic, OffsetSpec.latest()) + 1));
                    mayMiss = true;
                }
            }
            case SOURCE_IS_KILLED, SOURCE_LOSES_POWER -> restart(from, event == Event.SOURCE_LOSES_POWER);
            case TARGET_IS_KILLED, TARGET_LOSES_POWER -> restart(to, event == Event.TARGET_LOSES_POWER);
            case SOURCE_IS_CREATED_AGAIN -> {
                from.delete(topic);
                from.cluster.createTopic(topic, PARTITIONS, 1, settings);
                written.replaceAll(earlier -> null);
                mayStop = true;
            }
        }
    }

    private void write() throws Exception {
        int kind = random.nextInt(4);
        Map<String, String> own = new HashMap<>(Map.of(
                "batch.size", "1000", "linger.ms", "100", "compression.type", random.nextBoolean() ? "none" : "lz4"));
        own.putAll(
                kind < 2
                        ? Map.of("enable.idempotence", "false", "max.in.flight.requests.per.connection", "1")
                        : Map.of("transactional.id", topic));
        story.add(List.of("write", "write", "commit", "abort").get(kind));
        try (var producer = from.producer(own)) {
            if (kind >= 2) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int left = 1 + random.nextInt(60); left > 0; left--) {
                int key = random.nextInt(KEYS);
                String value = (written.size() + sent.size()) + " " + new BigInteger(400, random);
                sent.add(producer.send(record(
                        topic,
                        key % PARTITIONS,
                        null,
                        "k" + key,
                        isCompacted && random.nextInt(4) == 0 ? null : value)));
            }
            producer.flush();
            for (var each : sent) {
                written.add(each.get());
            }
            if (kind == 2) {
                producer.commitTransaction();
            } else if (kind == 3) {
                producer.abortTransaction();
            }
        }
        if (kind >= 2) {
            try (var next = from.producer(Map.of("transactional.id", topic))) {
                next.initTransactions(); // returns when the markers are written
            }
        }
    }

    private void awaitCompaction() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(250))
                .until(() -> {
                    from.write(IntStream.range(0, PARTITIONS)
                            .mapToObj(index -> record(topic, index, null, "roll" + index, null))
                            .toList());
                    List<String> keys = from.read(topic).stream()
                            .map(each -> new String(each.key(), UTF_8))
                            .filter(key -> key.startsWith("k"))
                            .toList();
                    return keys.size() == Set.copyOf(keys).size();
                });
    }

    /** Without power, each log loses any number of its last batches, unless they are synced. */
    private void restart(StoredTopics side, boolean losesPower) throws IOException {
        TestBroker broker = side.cluster.broker(1);
        broker.kill();
        mayStop |= losesPower;
        for (String log :
                losesPower ? List.of(topic + "-0", topic + "-1", "__consumer_offsets-0") : List.<String>of()) {
            Path folder = broker.directory().resolve(log);
            if (Files.exists(folder) && random.nextInt(3) > 0) {
                loseTail(folder, recoveryPoint(broker.directory(), log));
            }
        }
        broker.start();
    }

    private static long recoveryPoint(Path directory, String log) throws IOException {
        Path file = directory.resolve("recovery-point-offset-checkpoint");
        String name = log.replaceFirst("-(\\d+)$", " $1 ");
        return !Files.exists(file)
                ? 0
                : Files.readAllLines(file).stream()
                        .filter(line -> line.startsWith(name))
                        .mapToLong(line -> Long.parseLong(line.substring(name.length())))
                        .sum();
    }

    private void loseTail(Path folder, long synced) throws IOException {
        Path newest;
        try (Stream<Path> files = Files.list(folder)) {
            newest = files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(newest));
        List<Integer> cuts = new ArrayList<>();
        while (bytes.remaining() > 0 && bytes.getInt(bytes.position() + 8) > 0) {
            RecordBatch batch = MemoryRecords.readableRecords(bytes.slice()).firstBatch();
            cuts.add(bytes.position());
            if (batch.isTransactional() || batch.baseOffset() < synced) {
                cuts.clear();
            }
            bytes.position(bytes.position() + batch.sizeInBytes());
        }
        if (!cuts.isEmpty()) {
            int cut = cuts.get(Math.max(0, cuts.size() - 1 - random.nextInt(6)));
            story.add(folder.getFileName() + " loses offset " + bytes.getLong(cut) + " on");
            try (FileChannel file = FileChannel.open(newest, StandardOpenOption.WRITE)) {
                file.truncate(cut);
            }
        }
    }

    /** @param present so many records were written before the run began */
    private void judge(CommandRun run, int present, boolean isUndisturbed) throws Exception {
        story.add("exit code " + run.exitCode() + ": "
                + (run.err() + run.out()).lines().skip(2).toList());
        String told = String.join("\n", story);
        boolean exists = to.admin.listTopics().names().get().contains(topic);
        var copied = exists ? to.read(topic) : List.<ConsumerRecord<byte[], byte[]>>of();
        assertThat(copied.stream().filter(each -> each.value() != null).map(CopySweepIT::indexOf))
                .as(told)
                .doesNotHaveDuplicates();
        boolean mayDoubt = "300".equals(settings.get("delete.retention.ms"));
        assertThat(run.exitCode()).as(told).isIn(0, mayMiss || mayDoubt ? 3 : 0, mayStop || mayDoubt ? 1 : 0);
        if (run.exitCode() == 0) {
            assertEqual(copied, present, isUndisturbed, told);
        } else if (run.exitCode() == 1 || mayDoubt) {
            if (exists) {
                to.delete(topic);
            }
            mayStop = false;
        }
    }

    private void assertEqual(
            List<ConsumerRecord<byte[], byte[]>> copied, int present, boolean isUndisturbed, String told)
            throws Exception {
        var source = from.read(topic);
        if (isCompacted) {
            if (isUndisturbed) {
                assertThat(tableOf(copied)).as(told).isEqualTo(tableOf(source));
            }
        } else {
            Set<Integer> kept = source.stream().map(CopySweepIT::indexOf).collect(Collectors.toSet());
            assertThat(copied.stream().map(CopySweepIT::indexOf))
                    .as(told)
                    .containsAll(kept.stream().filter(index -> index < present).toList());
            long start = from.offset(topic, OffsetSpec.earliest());
            for (var each : copied) {
                RecordMetadata place = written.get(indexOf(each));
                assertThat(!isUndisturbed
                                || kept.contains(indexOf(each))
                                || (place != null && place.partition() == 0 && place.offset() < start))
                        .as("%s%n%d is not in the source", told, indexOf(each))
                        .isTrue();
            }
        }
        var withValues = copied.stream().filter(each -> each.value() != null).toList();
        withValues.stream()
                .collect(Collectors.groupingBy(each -> new String(each.key(), UTF_8)))
                .values()
                .forEach(ofKey -> assertThat(
                                ofKey.stream().map(CopySweepIT::indexOf).toList())
                        .as(told)
                        .isSorted());
        if (options.isEmpty() && isUndisturbed) {
            assertThat(withValues)
                    .as(told)
                    .allMatch(
                            each -> each.offset() == written.get(indexOf(each)).offset());
            assertThat(to.offset(topic, OffsetSpec.latest()))
                    .as(told)
                    .isEqualTo(from.offset(topic, OffsetSpec.latest()));
        }
    }

    private static Map<String, Integer> tableOf(List<ConsumerRecord<byte[], byte[]>> records) {
        Map<String, Integer> table = new TreeMap<>();
        records.forEach(each -> table.compute(
                new String(each.key(), UTF_8), (key, old) -> each.value() == null ? null : indexOf(each)));
        return table;
    }

    private static int indexOf(ConsumerRecord<byte[], byte[]> record) {
        return Integer.parseInt(new String(record.value(), UTF_8).split(" ", -1)[0]);
    }
}
