package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * What the balancer stores from 0.10 on: a request for two replicas of a topic, and the {@code min.insync.replicas} of 2
 * that it has lowered for the move. Both brokers are killed during that move.
 */
final class UnfinishedFactorChange {
    static final String TOPIC = "growing";

    private UnfinishedFactorChange() {}

    static String data(int node) {
        return "factor-change-" + node + ".zip";
    }

    static void record(Build build, Release release, Path scratch) throws Exception {
        BuildCluster cluster = new BuildCluster(build, scratch.resolve("nodes"));
        try (cluster) {
            NodeProcess leader = cluster.startFirstAsProcess(Map.of());
            Admin admin = cluster.admin();
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1)
                            .configs(Map.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, "2"))))
                    .all()
                    .get();
            Clients.writeNumbered(leader.address(), TOPIC, 0, 1, Map.of());
            cluster.startBroker(Map.of());
            new HttpSurface(new TreeSet<>()).post(leader.http("/api/step/hold?broker=1&follower=2"), "");
            Path file = Files.writeString(
                    scratch.resolve("topics.yaml"), "topics: {" + TOPIC + ": {replication.factor: 2}}");
            String output =
                    new CommandLine(build, scratch).ask(leader.address(), "apply", file.toString(), "--no-wait");
            eventually().alias("the move begins after " + output).until(() -> isMoving(admin));
            assertThat(minimum(admin)).isEqualTo("1");
        }
        for (int node : List.of(1, 2)) {
            Archives.pack(cluster.data(node), release.file(data(node)));
        }
    }

    static boolean isMoving(Admin admin) throws Exception {
        return !admin.listPartitionReassignments().reassignments().get().isEmpty();
    }

    static String minimum(Admin admin) throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        return admin.describeConfigs(List.of(topic))
                .all()
                .get()
                .get(topic)
                .get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)
                .value();
    }
}
