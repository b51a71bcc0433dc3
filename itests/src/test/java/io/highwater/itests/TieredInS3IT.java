package io.highwater.itests;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cli.CommandRun;
import io.highwater.testkit.TestBroker;
import io.highwater.tiering.store.SeaweedFs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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

            TestBroker stopped = tiered.cluster().broker(1);
            stopped.stop();
            Path data;
            try (Stream<Path> files = Files.walk(stopped.directory())) {
                data = files.filter(file -> file.endsWith("tiered-store-in-use"))
                        .findAny()
                        .orElseThrow()
                        .getParent();
            }
            List<String> words = new ArrayList<>(List.of("doctor", "--set", "log.dirs=" + data));
            s3.brokerSettings("kafak").forEach((name, value) -> words.addAll(List.of("--set", name + "=" + value)));
            assertThat(CommandRun.of(words.toArray(String[]::new)).out())
                    .contains("not the store that the cluster has used");
        }
    }
}
