package io.highwater.itests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Scrape;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.DamagedBatch;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of a broker, and the copies in its store as a source. */
@Tag("long")
class TieredCopiesIT {
    private static final String TOPIC = "history";
    private static final Map<String, String> SMALL_BATCHES = Map.of("batch.size", "1000");

    @TempDir
    Path directory;

    @Test
    void aBrokerFromABackupChangesNothingInTheStoreUntilItIsToldToTakeOver() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            TestBroker broker = tiered.cluster().broker(1);
            tiered.cluster().createTopic(TOPIC, 1, 1, TieredCluster.TIERED);
            List<String> old = Clients.writeNumbered(tiered.servers(), TOPIC, 0, 1000, SMALL_BATCHES);
            tiered.awaitRemoteBelow(TOPIC, 1000);
            broker.stop();
            copy(broker.directory(), directory.resolve("backup"));
            broker.start();
            Clients.writeNumbered(tiered.servers(), TOPIC, 1000, 2000, SMALL_BATCHES);
            tiered.awaitRemoteBelow(TOPIC, 2000);
            Path first = tiered.objects().get(0);
            tiered.admin()
                    .deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(500)))
                    .all()
                    .get();
            tiered.awaitObjects(objects -> assertThat(objects).doesNotContain(first));
            broker.stop();
            List<Path> ofOriginal = tiered.objects();
            FileTree.delete(broker.directory());
            copy(directory.resolve("backup"), broker.directory());

            broker.start();

            tiered.awaitEvent("this broker is a copy or comes from a backup");
            MixedCluster.eventually().until(() -> tiered.offset(TOPIC, OffsetSpec.earliest()) > 0);
            int start = (int) tiered.offset(TOPIC, OffsetSpec.earliest());
            assertThat(start).isLessThanOrEqualTo(500);
            assertThat(Clients.readValues(tiered.servers(), TOPIC)).isEqualTo(old.subList(start, old.size()));
            Clients.writeNumbered(tiered.servers(), TOPIC, 0, 1000, SMALL_BATCHES);
            assertThat(tiered.offset(TOPIC, OffsetSpec.earliestLocal())).isEqualTo(1000);
            tiered.admin().deleteTopics(List.of(TOPIC)).all().get();
            tiered.awaitEvent("Cannot delete a segment from the remote store: this broker is a copy");
            assertThat(tiered.objects()).isEqualTo(ofOriginal);
            broker.stop();
            assertThat(doctor(tiered)).contains("this broker is a copy");
            broker.start();

            FileTree.delete(tiered.store().resolve(".claims"));

            tiered.awaitObjects(objects -> assertThat(objects).isEmpty());
            broker.stop();
            assertThat(doctor(tiered)).contains("It would start");
        }
    }

    /** As after a restore, if the original had deleted the topic. */
    @Test
    void aSegmentWhoseCopyHasVanishedIsCopiedAgainBeforeItLeavesTheDisk() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            tiered.cluster()
                    .createTopic(
                            TOPIC, 1, 1, Map.of("remote.storage.enable", "true", "internal.segment.bytes", "4096"));
            List<String> written = Clients.writeNumbered(tiered.servers(), TOPIC, 0, 1000, SMALL_BATCHES);
            MixedCluster.eventually().until(() -> tiered.offset(TOPIC, OffsetSpec.latestTiered()) > 500);
            tiered.cluster().broker(1).stop();
            for (Path object : tiered.objects()) {
                Files.delete(object);
            }
            tiered.cluster().broker(1).start();

            tiered.set(TOPIC, Map.of("local.retention.bytes", "0"));

            tiered.awaitRemoteBelow(TOPIC, 1000);
            assertThat(tiered.objects())
                    .anyMatch(object -> object.getFileName().toString().startsWith("0".repeat(20)));
            assertThat(Clients.readValues(tiered.servers(), TOPIC)).isEqualTo(written);
        }
    }

    @ParameterizedTest(name = "the store is away at first: {0}")
    @ValueSource(booleans = {false, true})
    void theOnlyReplicaIsRepairedFromTheStore(boolean isAway) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of("highwater.scrub.interval.ms", "200"))) {
            tiered.cluster()
                    .createTopic(
                            TOPIC, 1, 1, Map.of("remote.storage.enable", "true", "internal.segment.bytes", "4096"));
            List<String> written = Clients.writeNumbered(tiered.servers(), TOPIC, 0, 1000, SMALL_BATCHES);
            MixedCluster.eventually().until(() -> tiered.offset(TOPIC, OffsetSpec.latestTiered()) > 500);
            if (isAway) {
                tiered.takeStoreAway();
            }

            DamagedBatch batch = tiered.cluster().broker(1).damage(TOPIC, 0, 300);
            if (isAway) {
                tiered.awaitEvent("the remote store does not answer");
                assertThat(tiered.events()).doesNotContain("No replica has a good copy");
                tiered.bringStoreBack();
            }

            MixedCluster.eventually().until(batch::isRepaired);
            tiered.awaitEvent("from the remote store");
            assertThat(Clients.readValues(tiered.servers(), TOPIC)).isEqualTo(written);
        }
    }

    @Test
    void aGroupInTheRemotePartHasItsLagInSecondsForOneDownload() throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            tiered.cluster().createTopic(TOPIC, 1, 1, TieredCluster.TIERED);
            long hourAgoMs = System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1);
            Clients.write(tiered.servers(), List.of(new ProducerRecord<>(TOPIC, 0, hourAgoMs, "key", "old")), Map.of());
            tiered.awaitRemoteBelow(TOPIC, 1);
            tiered.admin()
                    .alterConsumerGroupOffsets("late", Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            TestBroker broker = tiered.cluster().broker(1);

            MixedCluster.eventually()
                    .untilAsserted(() -> assertThat(Scrape.of(broker).series()).anySatisfy((name, value) -> {
                        assertThat(name).startsWith("highwater_consumergroup_lag_seconds");
                        assertThat(value).isGreaterThanOrEqualTo(3600);
                    }));

            assertThat(Scrape.of(broker).value("kafka_server_brokertopicmetrics_remotefetchrequests_total"))
                    .as("calls for the index and the batch")
                    .isEqualTo(2);
            assertThat(Scrape.of(broker).sum("kafka_consumergroup_lag")).isEqualTo(1);
            assertThat(Http.json(broker, "/api/groups").encode()).contains("\"highWatermark\":1,\"lag\":1");
            assertThat(Http.json(broker, "/api/why?group=late").getString("summary"))
                    .contains("1 record behind");
        }
    }

    private static String doctor(TieredCluster tiered) {
        return tiered.doctor(Map.of("highwater.tiered.store", "file:" + tiered.store()));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
