package io.highwater.itests.tiering;

import static io.highwater.itests.tiering.TieredCluster.TIERED;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tiered storage in a cluster that is set up badly, and what the commands say about it. */
@Tag("long")
class TieringOperationsIT {
    private static final String FETCHES_FAIL = "highwater_tiering_failing_partitions{activity=\"fetch\"}";

    @TempDir
    Path directory;

    /** The copies that tell are those of another topic, which is gone. */
    @Test
    void aBrokerThatHasNeverSeenTheStoreDoesNotCreateASecondOne() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            TestBroker broker = tiered.cluster().broker(1);
            fill(tiered, "old");
            tiered.awaitRemoteBelow("old", 200);
            tiered.admin().deleteTopics(List.of("old")).all().get(1, TimeUnit.MINUTES);
            tiered.awaitObjects(objects -> assertThat(objects).isEmpty());
            broker.stop();
            try (Stream<Path> files = Files.walk(broker.directory())) {
                List<Path> notes = files.filter(file -> file.endsWith("tiered-store-in-use"))
                        .toList();
                assertThat(notes).hasSize(1);
                Files.delete(notes.get(0));
            }
            tiered.takeStoreAway();
            broker.start();

            fill(tiered, "new");

            MixedCluster.eventually()
                    .until(() -> Files.exists(tiered.store()) || tiered.events().contains("Cannot copy"));
            assertThat(tiered.store()).doesNotExist();
            assertThat(tiered.events()).contains("it may not be mounted");
            assertThat(tiered.offset("new", OffsetSpec.earliestLocal())).isZero();
            tiered.bringStoreBack();
            tiered.awaitRemoteBelow("new", 200);
        }
    }

    @Test
    void verifyLeavesTheStoreAlone() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            fill(tiered, "history");
            tiered.awaitRemoteBelow("history", 200);

            CommandRun run = CommandRun.of("verify", "--bootstrap-server", tiered.servers());

            assertThat(Scrape.of(tiered.cluster().broker(1))
                            .value("kafka_server_brokertopicmetrics_remotefetchrequests_total"))
                    .isZero();
            assertThat(run.out())
                    .contains(
                            "not in the remote store: history",
                            "UNCHECKED history-0: offsets 0 to",
                            "different: 0, unchecked: 1");
            assertThat(run.exitCode()).isEqualTo(3);
        }
    }

    @Test
    void verifyChecksAllOfATieredTopicThatIsStillOnDisk() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            tiered.cluster().createTopic("young", 1, 1, Map.of("remote.storage.enable", "true"));
            Clients.writeNumbered(tiered.servers(), "young", 0, 1, Map.of());

            CommandRun run = CommandRun.of("verify", "--bootstrap-server", tiered.servers());

            assertThat(run.out()).contains("different: 0, unchecked: 0");
            assertThat(run.exitCode()).isZero();
        }
    }

    @Test
    void aMetadataTopicThatCannotBeCreatedIsAnEventAnAlertAndAnAnswer() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(
                directory, 1, Map.of("rlmm.config.remote.log.metadata.topic.replication.factor", "3"))) {
            TestBroker broker = tiered.cluster().broker(1);

            tiered.cluster().createTopic("orders", 1, 1, TIERED);

            tiered.awaitEvent("__remote_log_metadata cannot be created");
            assertThat(tiered.events()).contains("TIERING_FAILED");
            assertThat(Scrape.of(broker).value("highwater_tiering_failing_partitions{activity=\"metadata\"}"))
                    .isEqualTo(1);
            assertThat(Http.json(broker, "/api/why?topic=orders").encode())
                    .contains("Tiered storage fails for orders-0", "__remote_log_metadata cannot be created");
        }
    }

    @Test
    void aDamagedBatchIsAFetchErrorUntilItCanBeRead() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            TestBroker broker = tiered.cluster().broker(1);
            fill(tiered, "t");
            tiered.awaitRemoteBelow("t", 200);
            Path first = tiered.objects().stream()
                    .filter(object -> object.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
            byte[] whole = Files.readAllBytes(first);
            byte[] damaged = whole.clone();
            damaged[100] ^= 1;
            Files.write(first, damaged);

            try (var consumer = Clients.consumer(tiered.servers(), Map.of("fetch.max.wait.ms", "10"))) {
                consumer.assign(List.of(new TopicPartition("t", 0)));
                pollFrom(consumer, 0, records -> tiered.events().contains("is damaged behind byte 0"));
                pollFrom(consumer, 199, records -> records > 0);

                assertThat(tiered.events()).doesNotContain("No longer fails to read");
                assertThat(Scrape.of(broker).value(FETCHES_FAIL)).isEqualTo(1);
                assertThat(Scrape.of(broker).value("kafka_server_brokertopicmetrics_remotefetcherrors_total"))
                        .isPositive();

                Files.write(first, whole);
                pollFrom(consumer, 0, records -> records > 0);
                assertThat(Scrape.of(broker).value(FETCHES_FAIL)).isZero();
            }
        }
    }

    private interface Enough {
        boolean after(int records) throws IOException;
    }

    private static void pollFrom(Consumer<String, String> consumer, long offset, Enough enough) {
        consumer.seek(new TopicPartition("t", 0), offset);
        MixedCluster.eventually()
                .pollInSameThread()
                .until(() -> enough.after(consumer.poll(Duration.ofMillis(50)).count()));
    }

    private static void fill(TieredCluster tiered, String topic) {
        tiered.cluster().createTopic(topic, 1, 1, TIERED);
        List<ProducerRecord<String, String>> records = IntStream.range(0, 200)
                .mapToObj(i -> new ProducerRecord<String, String>(topic, "-".repeat(100)))
                .toList();
        Clients.write(tiered.servers(), records, Map.of("batch.size", "700"));
    }
}
