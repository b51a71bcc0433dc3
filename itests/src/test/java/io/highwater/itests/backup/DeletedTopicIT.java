package io.highwater.itests.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.cli.CommandRun;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.itests.manual.ManualPage;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Ports;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the settings, the restore and the script with which the manual gets a deleted topic back. */
@Tag("long")
class DeletedTopicIT extends WithBackupStore {
    /** Of each transaction; more than the script reads at once. */
    private static final int RECORDS = 12_000;

    @Test
    void itsCommittedRecordsComeBackInTheirPartitions() throws Exception {
        assumeTrue(python("import confluent_kafka") == 0, "python3 with confluent-kafka is not installed");
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            String servers = cluster.bootstrapServers();
            createAnew(cluster);
            write(servers);
            await().until(() -> recordsOf(servers).size() == RECORDS);
            List<String> before = recordsOf(servers);
            String id = backUp(cluster).getString("id");
            createAnew(cluster);

            List<Integer> ports = Ports.free(2);
            Broker scratch = Broker.start(restoreScratchNode(id, ports), "a test", new StopRequest());
            try {
                int exitCode = python(
                        block("python").replace("19092", "" + ports.get(0)).replace("node1:9092", servers));
                assertThat(exitCode)
                        .as(Files.readString(root.resolve("output")))
                        .isZero();
            } finally {
                scratch.kill();
            }

            await().untilAsserted(() -> assertThat(recordsOf(servers)).isEqualTo(before));
        }
    }

    private BrokerConfig restoreScratchNode(String id, List<Integer> ports) throws IOException {
        Path file = Files.writeString(
                root.resolve("scratch.properties"),
                block("properties")
                        .replace("19092", "" + ports.get(0))
                        .replace("19093", "" + ports.get(1))
                        .replace("/var/tmp/scratch", root.resolve("scratch").toString())
                        .replaceAll("s3://.*", "file:" + root.resolve("store")));
        String command = block("bash")
                .replaceAll("(?s)highwater restore \\S+(.*?)\n.*", "restore " + id + "$1")
                .replace("scratch.properties", file.toString());
        CommandRun restore = CommandRun.of(command.split(" "));
        assertThat(restore.out()).as("%s", restore).contains("orders had 3 partitions");
        return BrokerConfig.load(file, Map.of());
    }

    private static void createAnew(HighwaterTestCluster cluster) throws Exception {
        Clients.admin(cluster).deleteTopics(List.of("orders")).all().get();
        cluster.awaitSameMetadata();
        cluster.createTopic("orders", 3);
    }

    /** With tombstones, and records without a key. The last partition stays empty; the others end with an abort. */
    private static void write(String servers) {
        long now = System.currentTimeMillis();
        try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            for (boolean commits : List.of(true, false)) {
                producer.beginTransaction();
                for (int i = 0; i < RECORDS; i++) {
                    ProducerRecord<String, String> record = new ProducerRecord<>(
                            "orders", i % 2, now - i, i % 5 == 0 ? null : "k" + i, i % 7 == 0 ? null : "v" + i);
                    record.headers().add("commits", Boolean.toString(commits).getBytes(UTF_8));
                    var unused = producer.send(record);
                }
                producer.flush();
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    /** By partition, and in the order of each. */
    private static List<String> recordsOf(String servers) {
        return Clients.readCommitted(servers, "orders").stream()
                .sorted((one, other) -> Integer.compare(one.partition(), other.partition()))
                .map(each -> "%d %d %s=%s %s"
                        .formatted(each.partition(), each.timestamp(), each.key(), each.value(), each.headers()))
                .toList();
    }

    private static String block(String language) {
        return ManualPage.of("docs/operate/backup.md").blocks().stream()
                .filter(block -> block.section().equals("Get a deleted topic back")
                        && block.language().equals(language))
                .findFirst()
                .orElseThrow()
                .text();
    }

    /** Returns the exit code, which is not 0 if there is no Python. */
    private int python(String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("env", "python3", "-c", script)
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("output").toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("it ends").isTrue();
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }
}
