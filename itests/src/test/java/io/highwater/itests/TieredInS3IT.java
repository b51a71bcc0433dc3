package io.highwater.itests;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.tiering.store.SeaweedFs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with a bucket as its remote store. */
@Tag("long")
class TieredInS3IT {
    @Test
    void recordsAreReadFromTheBucketWhichHasOnlyItsMarkAfterTheTopicIsDeleted(@TempDir Path directory)
            throws Exception {
        try (SeaweedFs s3 = SeaweedFs.startIn(directory.resolve("s3"));
                TieredCluster tiered = TieredCluster.start(directory, 1, s3.brokerSettings("kafka"))) {
            tiered.cluster().createTopic("t", 1, 1, TieredCluster.TIERED);
            List<String> written = Clients.writeNumbered(tiered.servers(), "t", 0, 1000, Map.of("batch.size", "1000"));
            tiered.awaitRemoteBelow("t", 1000);

            assertThat(s3.keys("kafka")).anyMatch(key -> key.endsWith(".rsm-manifest"));
            assertThat(Clients.readValues(tiered.servers(), "t")).isEqualTo(written);

            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThat(tiered.admin()
                            .describeConfigs(List.of(broker))
                            .all()
                            .get()
                            .get(broker)
                            .entries())
                    .extracting(ConfigEntry::value)
                    .contains(s3.address("kafka"))
                    .doesNotContain(SeaweedFs.SECRET_KEY);

            tiered.admin().deleteTopics(List.of("t")).all().get();
            MixedCluster.eventually()
                    .untilAsserted(() -> assertThat(s3.keys("kafka"))
                            .singleElement()
                            .asString()
                            .contains("highwater-cluster-"));
        }
    }
}
