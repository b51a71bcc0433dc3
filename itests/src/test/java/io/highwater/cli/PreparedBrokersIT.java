package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.storage.dir.FileTree;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with the same file. Only the first is a controller, so the others can be down together. */
@Tag("long")
class PreparedBrokersIT {
    private static final String FILE = """
        acls:
          - {principal: "User:alice", topic: orders, allow: read}
        topics:
          orders: {partitions: 6, replication.factor: 3}
          single: {partitions: 6, replication.factor: 1}
          audit: {}
        """;

    @Test
    void aNewClusterWaitsForItsTopicsAndAnOldOneOnlyGetsWhatIsAdded(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("topics.yaml"), FILE);
        String[] apply = {"--apply", file.toString()};
        try (ProcessCluster cluster = ProcessCluster.in(folder)
                .nodes(Collections.nCopies(3, Program.HIGHWATER), 1)
                .http()
                .settings(
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:ANONYMOUS",
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "broker.heartbeat.interval.ms=200",
                        "broker.session.timeout.ms=3000")
                .build()) {
            NodeProcess first = cluster.node(1);
            NodeProcess second = cluster.node(2);
            first.start(apply);
            awaitWaiting(first, "3 brokers, of which it has 1, to create topic orders");
            first.kill();
            first.start(apply);
            second.start(apply);
            awaitWaiting(first, "3 brokers, of which it has 2");

            try (var early = Clients.consumer(first.address(), Map.of("group.id", "early"))) {
                var partitions = OwnThread.supply(() -> early.partitionsFor("orders", Duration.ofMinutes(1)));
                cluster.node(3).start(apply);
                assertThat(partitions.get())
                        .hasSize(6)
                        .allMatch(each -> each.leader() != null && each.replicas().length == 3);
            }
            cluster.nodes().forEach(NodeProcess::awaitServing);
            Admin admin = cluster.admin();
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).hasSize(1);

            admin.deleteTopics(List.of("audit")).all().get();
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(7)))
                    .all()
                    .get();
            cluster.node(3).stop();
            second.stop();
            FileTree.delete(second.data());
            Files.writeString(
                    file,
                    "  added: {replication.factor: 3}\n  wide: {replication.factor: 4}\n",
                    StandardOpenOption.APPEND);
            second.start(apply);
            second.awaitServing();

            try (Admin ofSecond = Admin.create(Map.of("bootstrap.servers", second.address()))) {
                // The client may ask the other broker, which can learn of the topic later.
                await().untilAsserted(
                                () -> assertThat(ofSecond.listTopics().names().get())
                                        .containsExactlyInAnyOrder("orders", "single", "added"));
                assertThat(ofSecond.describeAcls(AclBindingFilter.ANY).values().get())
                        .isEmpty();
            }
            assertThat(second.consoleSinceStart())
                    .contains("A start changes nothing", "+ topic audit", "+ ACL for", "the next start tries again");
        }
    }

    private static void awaitWaiting(NodeProcess node, String forWhat) {
        await().ignoreExceptions().untilAsserted(() -> {
            var readiness = (HttpURLConnection) node.http("/readyz").toURL().openConnection();
            assertThat(readiness.getResponseCode()).isEqualTo(503);
            assertThat(readiness.getErrorStream())
                    .asString(StandardCharsets.UTF_8)
                    .contains(forWhat);
        });
    }
}
