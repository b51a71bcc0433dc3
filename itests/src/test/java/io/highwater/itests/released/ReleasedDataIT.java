package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.StoppedLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients read from the data directory of a release what they read from that release, and continue there. */
@Tag("long")
@Tag("gate")
class ReleasedDataIT {
    @TempDir
    Path store;

    static Stream<Arguments> directories() throws IOException {
        return Release.all().stream().flatMap(release -> Release.ENDS.stream().map(end -> Arguments.of(release, end)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("directories")
    void opensWhole(Release release, String end, @TempDir Path scratch) throws Exception {
        try (BuildCluster cluster = new BuildCluster(Build.current(), scratch)) {
            Path directory = cluster.data(1);
            Archives.unpack(release.file(end + ".zip"), directory);
            StoppedLogs.assertUndamaged(directory);
            List<String> expected = Files.readAllLines(release.file(end + ".txt"));
            boolean hasTier = Files.exists(release.file(end + "-store.zip"));
            if (hasTier) {
                QueueAndTier.unpackStore(release, end, store);
                cluster.node(1).addSettings(QueueAndTier.settings(store));
            }
            boolean hasDrain = release.hasDrain();
            Path claim = QueueAndTier.claim(store);
            long claimed = hasDrain ? QueueAndTier.countOf(claim) : 0;

            String address =
                    cluster.startFirst(Map.of("highwater.http.port", "-1")).address();

            Set<String> content = StoredContent.of(address);
            if (hasDrain) {
                eventually().alias("the broker continues its claim").until(() -> QueueAndTier.countOf(claim) > claimed);
                content.addAll(UnfinishedDrain.status(address, new CommandLine(Build.current(), scratch)));
            }
            assertThat(content).containsExactlyInAnyOrderElementsOf(expected);
            assertTheNextTransactionCommits(address);
            if (hasTier) {
                assertThat(QueueAndTier.receive(address, 1)).containsOnly(QueueAndTier.UNFINISHED);
            }
            cluster.stopFirst();
        }
    }

    /** Its producer aborts the transaction that the release has left open. */
    private static void assertTheNextTransactionCommits(String address) throws Exception {
        List<String> expected = new ArrayList<>(committed(address));
        expected.add("upgraded");
        try (KafkaProducer<String, String> producer =
                Clients.producer(address, Map.of("transactional.id", Workload.TRANSACTIONAL_ID))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("transfers", "upgraded")).get();
            producer.commitTransaction();
        }
        eventually().untilAsserted(() -> assertThat(committed(address)).isEqualTo(expected));
    }

    private static List<String> committed(String address) {
        return Clients.readAll(
                        address, "transfers", Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", "10"))
                .stream()
                .map(ConsumerRecord::value)
                .toList();
    }
}
