package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.harness.Disk;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A leader and a follower with 128 MiB of heap store large records or clearly refuse them, and no replica goes offline.
 * {@code -Dhighwater.records=all} tries each size, change of codec and layout of disks, and needs root.
 */
@Tag("long")
class LargeRecordsIT {
    private static final boolean IS_WHOLE = "all".equals(System.getProperty("highwater.records"));
    private static final int MIB = 1 << 20;
    private static final int MAX_BYTES = 32 * MIB;
    private static final int MAX_REWRITTEN_BYTES = 128 * MIB / 5;
    private static final long HANG_MS = 1_000;
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** Each writer has its own connection and partition. Their first write needs a disk worker on both brokers. */
    private record Writes(int writers, int mebibytes, String sentCodec, String storedCodec) {
        boolean areRefused() {
            return !storedCodec.equals("producer") && mebibytes * MIB > MAX_REWRITTEN_BYTES;
        }
    }

    static Stream<Arguments> disks() {
        return IS_WHOLE
                ? Stream.of(1, 12).flatMap(count -> Stream.of(Arguments.of(count, false), Arguments.of(count, true)))
                : Stream.of(Arguments.of(12, false));
    }

    private static List<Writes> writes() {
        if (!IS_WHOLE) {
            return List.of(
                    new Writes(18, 8, "none", "producer"),
                    new Writes(18, 8, "none", "lz4"),
                    new Writes(1, 30, "none", "producer"),
                    new Writes(1, 30, "lz4", "uncompressed"));
        }
        List<Writes> all = new ArrayList<>();
        Map.of(1, 24, 8, 18, 30, 3).forEach((mebibytes, writers) -> {
            all.add(new Writes(writers, mebibytes, "none", "producer"));
            all.add(new Writes(writers, mebibytes, "lz4", "zstd"));
            for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
                all.add(new Writes(writers, mebibytes, "none", codec));
                all.add(new Writes(writers, mebibytes, codec, "uncompressed"));
            }
        });
        return all;
    }

    @ParameterizedTest(name = "{0} log directories, slow: {1}")
    @MethodSource("disks")
    void eachWriteIsStoredOrClearlyRefused(int directories, boolean isSlow, @TempDir Path base) throws Exception {
        Path logs = base.resolve("logs");
        try (Disk slow = isSlow ? Disk.ext4(logs, 4, "") : null;
                ProcessCluster cluster = ProcessCluster.in(base)
                        .javaOptions("-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
                        .settings("message.max.bytes=" + MAX_BYTES, "log.segment.delete.delay.ms=0")
                        .settings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID)
                        .build()) {
            List<NodeProcess> nodes = List.of(cluster.node(1), cluster.addBroker());
            for (NodeProcess node : nodes) {
                Path own = Files.createDirectories(logs.resolve("node-" + node.id()));
                String paths = IntStream.range(0, directories)
                        .mapToObj(index -> own.resolve("disk-" + index).toString())
                        .collect(Collectors.joining(","));
                node.addSettings(Map.of("metadata.log.dir", node.data().toString(), "log.dirs", paths));
                node.start();
            }
            nodes.forEach(NodeProcess::awaitServing);
            await().atMost(PATIENCE)
                    .until(() -> cluster.admin().describeCluster().nodes().get().size() == 2);

            for (Writes writes : writes()) {
                write(cluster, writes, slow);

                for (NodeProcess node : nodes) {
                    assertThat(node.console())
                            .as("%s", writes)
                            .doesNotContain(
                                    "OutOfMemoryError", "direct buffer memory", "is offline", "an append failed");
                    assertThat(node.isRunning()).as("%s", writes).isTrue();
                }
            }
        }
    }

    private static void write(ProcessCluster cluster, Writes writes, @Nullable Disk slow) throws Exception {
        Admin admin = cluster.admin();
        String topic = writes.mebibytes() + "-" + writes.sentCodec() + "-" + writes.storedCodec();
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        IntStream.range(0, writes.writers()).forEach(partition -> replicas.put(partition, List.of(1, 2)));
        NewTopic created = new NewTopic(topic, replicas).configs(Map.of("compression.type", writes.storedCodec()));
        admin.createTopics(List.of(created)).all().get();
        byte[] value = new byte[writes.mebibytes() * MIB];
        new Random(1).nextBytes(value);
        Arrays.fill(value, 0, value.length / 10, (byte) 0); // so that the codecs differ in size
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        try {
            for (int i = 0; i < writes.writers(); i++) {
                producers.add(producer(cluster, writes.sentCodec()));
            }
            producers.forEach(producer -> producer.partitionsFor(topic));
            Thread hang = new Thread(slow == null ? () -> {} : () -> slow.hang(HANG_MS));
            hang.start();
            List<Future<RecordMetadata>> answers = new ArrayList<>();
            for (var producer : producers) {
                answers.add(producer.send(new ProducerRecord<>(topic, answers.size(), null, value)));
            }
            hang.join();
            for (Future<RecordMetadata> answer : answers) {
                if (writes.areRefused()) {
                    assertThatThrownBy(answer::get)
                            .as("%s", writes)
                            .hasCauseInstanceOf(RecordTooLargeException.class)
                            .hasMessageContaining("the limit for a rewritten batch on this heap");
                } else {
                    assertThat(answer.get().offset()).as("%s", writes).isZero();
                }
            }
        } finally {
            producers.forEach(producer -> producer.close(Duration.ZERO));
        }
        long expected = writes.areRefused() ? 0 : 2L * writes.writers();
        await().atMost(PATIENCE).until(() -> replicasAbove(admin, topic, value.length / 2) == expected);
        admin.deleteTopics(List.of(topic)).all().get();
    }

    private static long replicasAbove(Admin admin, String topic, long sizeBytes) throws Exception {
        return admin.describeLogDirs(List.of(1, 2)).allDescriptions().get().values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getValue().size() > sizeBytes)
                .map(Map.Entry::getKey)
                .map(TopicPartition::topic)
                .filter(topic::equals)
                .count();
    }

    private static KafkaProducer<byte[], byte[]> producer(ProcessCluster cluster, String codec) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.servers(),
                "compression.type",
                codec,
                "max.request.size",
                2 * MAX_BYTES,
                "buffer.memory",
                2 * MAX_BYTES,
                "max.block.ms",
                PATIENCE.toMillis(),
                "request.timeout.ms",
                (int) PATIENCE.toMillis() / 2,
                "delivery.timeout.ms",
                (int) PATIENCE.toMillis());
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
