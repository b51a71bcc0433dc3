package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A copy, a redrive and a change of the replication factor go on where a release has left them. */
@Tag("long")
class ReleasedJobsIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.highwater.itests.released.Release#withJobs")
    void copyAndRedriveWriteOnlyWhatTheReleaseHasNotWritten(Release release) throws Exception {
        try (BuildCluster cluster = new BuildCluster(Build.current(), directory)) {
            Archives.unpack(release.file(StoredPositions.DATA), cluster.data(1));
            String address = cluster.startFirst(QueueAndTier.SHARE_SETTINGS).address();

            StoredPositions.copyAndRedrive(new CommandLine(Build.current(), directory), address);

            assertThat(Clients.readValues(address, StoredPositions.TARGET)).containsExactly("first", "second");
            assertThat(Clients.readValues(address, StoredPositions.QUEUE))
                    .containsExactly("first", "first", "second", "second");
        }
    }

    @ParameterizedTest
    @MethodSource("io.highwater.itests.released.Release#withJobs")
    void aTopicReachesItsFactorAndGetsItsMinimumBack(Release release) throws Exception {
        try (BuildCluster cluster = new BuildCluster(Build.current(), directory)) {
            NodeProcess second = cluster.addBroker();
            for (NodeProcess node : cluster.nodes()) {
                Archives.unpack(release.file(UnfinishedFactorChange.data(node.id())), node.data());
            }
            String address = cluster.startFirst(Map.of()).address();
            Admin admin = cluster.admin();
            JsonObject status = new CommandLine(Build.current(), directory)
                    .json("balance", "--status", "--bootstrap-server", address);
            assertThat(status.getJsonObject("factors").getMap()).isEqualTo(Map.of(UnfinishedFactorChange.TOPIC, 2));
            assertThat(UnfinishedFactorChange.minimum(admin)).isEqualTo("1");

            second.start();

            eventually().until(() -> UnfinishedFactorChange.minimum(admin), "2"::equals);
            eventually()
                    .until(() -> Clients.described(admin, UnfinishedFactorChange.TOPIC)
                                    .get(0)
                                    .isr()
                                    .size()
                            == 2);
        }
    }
}
