package io.highwater.itests.storage;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each replica compacts its log by itself, so their logs differ. */
@HighwaterCluster(
        brokers = 3,
        config = {"auto.leader.rebalance.enable=false", "log.cleaner.backoff.ms=10"})
@Tag("long")
@Tag("portable")
class CompactedReplicasIT {
    private static final String TOPIC = "prices";
    private static final int KEYS = 100;
    private static final int UPDATES = 30_000;

    private final HighwaterTestCluster cluster;

    CompactedReplicasIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void aFollowerThatWasAwayFetchesWhatIsLeftAndCanLead() {
        cluster.createTopic(
                TOPIC,
                List.of(List.of(1, 3)),
                Map.of("cleanup.policy", "compact", "segment.bytes", "1048576", "file.delete.delay.ms", "0"));
        try (KeyUpdates updates = new KeyUpdates(cluster.bootstrapServers(), TOPIC, KEYS)) {
            updates.write(UPDATES / 10);
            cluster.await(TOPIC, 0, fullyReplicated());
            cluster.broker(3).kill();
            updates.write(UPDATES);
            // The file is missing for a moment while a compacted segment replaces the old ones.
            await().ignoreException(NoSuchFileException.class).until(() -> firstSegmentBytes(1) < 100_000);

            cluster.broker(3).start();
            cluster.await(TOPIC, 0, fullyReplicated());
            cluster.broker(1).kill();
            updates.write(KEYS);

            assertThat(newest()).isEqualTo(updates.newest());
        }
    }

    private Map<String, KeyUpdates.Update> newest() {
        return Clients.readAll(cluster.bootstrapServers(), TOPIC).stream()
                .collect(Collectors.toMap(ConsumerRecord::key, KeyUpdates.Update::of, (older, newer) -> newer));
    }

    private long firstSegmentBytes(int broker) throws IOException {
        return Files.size(cluster.broker(broker).directory().resolve(TOPIC + "-0/00000000000000000000.log"));
    }
}
