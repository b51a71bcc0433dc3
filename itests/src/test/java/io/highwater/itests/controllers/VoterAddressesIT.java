package io.highwater.itests.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Of the two addresses of a fixed voter, only one leads to it. */
@Tag("long")
class VoterAddressesIT {
    private final String nowhere = "127.0.0.1:" + Ports.free(1).get(0);

    @TempDir
    Path directory;

    @Test
    void votersAreCalledAsListedAlsoAfterAFailover() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(3, Program.HIGHWATER)
                .settings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID, "default.replication.factor=3")
                .build()) {
            for (NodeProcess node : cluster.nodes()) {
                node.addSettings("advertised.listeners=PLAINTEXT://" + node.address() + ",CONTROLLER://" + nowhere);
                if (node.id() == 3) { // it learns of the leader from others
                    cluster.node(1).awaitServing();
                }
                node.start("--format", "--no-initial-controllers");
            }
            cluster.awaitBrokers(cluster.admin());
            NodeProcess leader = cluster.node(
                    cluster.admin().describeMetadataQuorum().quorumInfo().get().leaderId());

            leader.stop();
            leader.start();
            leader.awaitServing();

            assertServes(cluster);
            cluster.nodes().forEach(node -> assertThat(node.console()).doesNotContain(nowhere + " cannot be reached"));
        }
    }

    @Test
    void aSingleVoterWithAWrongEntryFindsItself() {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .settings("controller.quorum.voters=1@" + nowhere)
                .build()) {
            cluster.start();

            assertServes(cluster);
        }
    }

    @Test
    void aSingleVoterThatAdvertisesAnotherPortFindsItself() {
        try (ProcessCluster cluster = ProcessCluster.in(directory).build()) {
            cluster.node(1)
                    .addSettings("advertised.listeners=PLAINTEXT://" + cluster.address(1) + ",CONTROLLER://" + nowhere);
            cluster.start();

            assertServes(cluster);
        }
    }

    private static void assertServes(ProcessCluster cluster) {
        List<String> written = Clients.writeNumbered(cluster.servers(), "orders", 0, 3, Map.of());
        assertThat(Clients.readValues(cluster.servers(), "orders")).isEqualTo(written);
    }
}
