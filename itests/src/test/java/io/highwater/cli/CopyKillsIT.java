package io.highwater.cli;

import static io.highwater.cli.StoredTopics.anyRecord;
import static io.highwater.cli.StoredTopics.letter;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills the real processes of copy and redrive, and a broker. {@code -Dhighwater.copy.seeds=6} is the long form. */
@Tag("long")
class CopyKillsIT {
    private static final int SEEDS = Integer.getInteger("highwater.copy.seeds", 1);
    private static final int KILLS = SEEDS == 1 ? 2 : 5;
    private static final int PARTITIONS = 3;

    /** Two steps of either command. */
    private static final int RECORDS = 24_000;

    /** A step then has more batches for a partition than a leader recognises. */
    private static final Map<String, String> SMALL_BATCHES = Map.of("max.message.bytes", "40000");

    private static StoredTopics topics;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        topics = new StoredTopics(HighwaterTestCluster.builder().brokers(3).start());
    }

    @AfterAll
    static void stop() {
        topics.close();
    }

    static LongStream seeds() {
        return Long.getLong("seed") == null ? LongStream.range(0, SEEDS) : LongStream.of(Long.getLong("seed"));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void eachRecordIsWrittenOnceAndInOrder(long seed) throws Exception {
        Random random = new Random(seed);
        String source = "source" + seed;
        String jobs = "jobs" + seed;
        String letters = "dlq." + jobs;
        topics.cluster.createTopic(source, PARTITIONS, 3);
        topics.cluster.createTopic(jobs, PARTITIONS, 3, SMALL_BATCHES);
        topics.cluster.createTopic(letters, 1, 3);
        topics.write(
                Stream.generate(() -> anyRecord(random, source, PARTITIONS, 1_200))
                        .limit(RECORDS)
                        .toList(),
                Map.of("compression.type", seed % 2 == 0 ? "none" : "lz4"));
        List<ConsumerRecord<byte[], byte[]>> originals = topics.read(source);

        runWithKills(random, jobs, 0, RECORDS, "copy", source, jobs);

        assertSame(jobs, originals);

        var rejected = originals.stream().filter(each -> random.nextBoolean()).toList();
        var all = new ArrayList<>(rejected);
        all.addAll(rejected.subList(0, 100));
        Collections.shuffle(all, random);
        topics.write(all.stream()
                .map(each -> letter(letters, "g", jobs, each.partition(), each.offset(), null))
                .toList());

        runWithKills(random, jobs, RECORDS, rejected.size(), "redrive", letters);

        assertSame(
                jobs,
                Stream.concat(originals.stream(), rejected.stream())
                        .sorted(Comparator.comparingInt(ConsumerRecord::partition))
                        .toList());
    }

    /** Each kill comes at a random number of written records. The broker's comes first in one of the runs. */
    private void runWithKills(Random random, String target, long before, int count, String... words) throws Exception {
        List<String> command =
                ShortLivedJvm.command(System.getProperty("java.class.path"), HighwaterMain.class.getName());
        command.addAll(List.of(words));
        command.addAll(List.of("--bootstrap-server", topics.cluster.bootstrapServers()));
        int[] moments = random.ints(KILLS + 1, 1, count).sorted().toArray();
        int ofBroker = random.nextInt(moments.length);
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        TestBroker broker = topics.cluster.leaderOf(target, random.nextInt(PARTITIONS));
        // The answers are late, so most kills come between a write and its acknowledgement.
        var late =
                topics.cluster.requests("PRODUCE").fromClient("highwater-copy").delayResponse(Duration.ofMillis(5));
        try (late) {
            for (int next = 0; next < moments.length; ) {
                Process process = builder.start();
                try {
                    awaitWritten(process, target, before + moments[next]);
                    if (next++ == ofBroker) {
                        broker.kill();
                        awaitWritten(process, target, before + (next < moments.length ? moments[next++] : count));
                    }
                } finally {
                    process.destroyForcibly().waitFor();
                }
                String output = Files.readString(directory.resolve("output"));
                // While a broker is dead, the last position of a killed run can be committed after the next has begun.
                assertThat(output.contains("another run") ? 0 : process.exitValue())
                        .as(output)
                        .isIn(0, 137);
            }
        }
        broker.start();
        topics.run(0, String.join(" ", words));
    }

    private void awaitWritten(Process process, String topic, long records) {
        Map<TopicPartition, OffsetSpec> ends = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(index -> new TopicPartition(topic, index), index -> OffsetSpec.latest()));
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(2))
                .until(() -> !process.isAlive()
                        || topics.admin.listOffsets(ends).all().get().values().stream()
                                        .mapToLong(end -> end.offset())
                                        .sum()
                                >= records);
    }

    private static void assertSame(String topic, List<ConsumerRecord<byte[], byte[]>> expected) {
        List<String> found = topics.contents(topic);
        assertThat(found.size()).isEqualTo(expected.size());
        for (int i = 0; i < found.size(); i++) {
            assertThat(found.get(i)).isEqualTo(StoredTopics.contentOf(expected.get(i)));
        }
    }
}
