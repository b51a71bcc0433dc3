package io.highwater.itests.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code highwater verify} on a cluster of one Highwater and one Kafka. */
@Tag("long")
class VerifyIT {
    private static final int RUNS = Integer.getInteger("runs", 1);

    @TempDir
    Path directory;

    private final AtomicBoolean writing = new AtomicBoolean(true);

    @Test
    void aBusyClusterHasNoFindingsUntilABitFlips() throws Exception {
        try (MixedCluster cluster = MixedCluster.withOnlyKafkaStarted(
                        directory,
                        List.of(Program.HIGHWATER, Program.KAFKA),
                        "log.cleaner.backoff.ms=100",
                        "log.cleaner.dedupe.buffer.size=4194304",
                        "log.cleaner.min.cleanable.ratio=0",
                        "log.cleaner.delete.retention.ms=2000",
                        "log.initial.task.delay.ms=0",
                        "log.retention.check.interval.ms=100",
                        "log.roll.ms=300",
                        "transaction.state.log.replication.factor=2",
                        "transaction.state.log.min.isr=1");
                InJvmNode highwater = new InJvmNode(cluster.node(1))) {
            highwater.start();
            highwater.awaitServing();
            MixedCluster.eventually()
                    .until(() -> cluster.admin().describeCluster().nodes().get().size() == 2);
            cluster.admin()
                    .createTopics(List.of(
                            new NewTopic("table", 2, (short) 2).configs(Map.of("cleanup.policy", "compact")),
                            new NewTopic("short", 2, (short) 2).configs(Map.of("retention.ms", "500"))))
                    .all()
                    .get();
            cluster.createTopic("still", List.of(1, 2));
            try (var producer = Clients.producer(cluster.servers(), Map.of())) {
                producer.send(new ProducerRecord<>("still", "value")).get();
            }
            Background<Void> load = new Background<>(() -> write(cluster.servers()));
            try {
                MixedCluster.eventually().until(() -> !Files.exists(firstSegment(cluster, "short")));
                for (int i = 0; i < RUNS; i++) {
                    verify(0, "--bootstrap-server", cluster.servers());
                }
            } finally {
                writing.set(false);
            }
            load.result();

            byte[] bytes = Files.readAllBytes(firstSegment(cluster, "still"));
            bytes[bytes.length - 2] ^= 1;
            Files.write(firstSegment(cluster, "still"), bytes, StandardOpenOption.WRITE);

            assertThat(verify(1, "--bootstrap-server", cluster.servers()))
                    .contains("DAMAGED still-0: broker 2 cannot serve offset 0", "different: 1, unchecked: 0");
            assertThat(verify(3, cluster.data(2).toString())).contains("in use");
            cluster.node(2).stop();
            highwater.kill();
            assertThat(verify(1, cluster.data(1).toString(), cluster.data(2).toString()))
                    .contains("still-0: damaged records at offsets 0 to 0", "different: 1, unchecked: 0");
        }
    }

    private Void write(String servers) {
        Random random = new Random(1);
        try (var producer = Clients.producer(servers, Map.of("transactional.id", "writer"))) {
            producer.initTransactions();
            while (writing.get()) {
                producer.beginTransaction();
                for (int i = 0; i < 40; i++) {
                    var unused = producer.send(new ProducerRecord<>(
                            i % 2 == 0 ? "table" : "short",
                            "key" + random.nextInt(500),
                            random.nextInt(4) == 0 ? null : "v".repeat(2000)));
                }
                producer.flush();
                if (random.nextInt(3) == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        return null;
    }

    private static Path firstSegment(MixedCluster cluster, String topic) {
        return cluster.data(2).resolve(topic + "-0/" + "0".repeat(20) + ".log");
    }

    private static String verify(int exitCode, String... options) {
        CommandRun run = CommandRun.of(
                Stream.concat(Stream.of("verify"), Stream.of(options)).toArray(String[]::new));
        assertThat(run.exitCode()).as("%s", run).isEqualTo(exitCode);
        return run.out() + run.err();
    }
}
