package io.highwater.itests.controllers;

import static io.highwater.itests.rig.InJvmQuorum.eventually;
import static io.highwater.itests.rig.ProcessCluster.CLUSTER_ID;
import static io.highwater.itests.rig.ProcessCluster.CONTROLLER;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three controllers get a signal at the same moment, and then two of them must form a quorum that has the last change.
 * The stops, {@code -Dhighwater.stops} in all, take turns through the pairs, SIGTERM and SIGKILL, a kept and a deleted
 * {@code quorum-state}, and combined and separate controllers.
 */
@Tag("long")
class StoppedTogetherIT {
    private static final int STOPS = Integer.getInteger("highwater.stops", 2);
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String COUNTER = "log.retention.bytes";

    @Test
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void anyTwoFormAQuorumWithTheLastChange(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(3, Program.HIGHWATER)
                .javaOptions("-Xmx256m")
                .settings(
                        "highwater.cluster.id=" + CLUSTER_ID,
                        "controller.quorum.election.timeout.ms=300",
                        "controller.quorum.fetch.timeout.ms=1000",
                        "broker.heartbeat.interval.ms=300",
                        "broker.session.timeout.ms=2000")
                .build()) {
            List<NodeProcess> nodes = cluster.nodes();
            nodes.forEach(node -> node.start("--format", "--no-initial-controllers"));
            for (int stop = 0; stop < STOPS; stop++) {
                long startNanos = System.nanoTime();
                nodes.forEach(NodeProcess::awaitServing);
                try (Admin admin = admin(nodes)) {
                    store(admin, stop);
                }
                // The first stop is clean and deletes the file, the second is not and keeps it.
                boolean kills = stop % 4 == 1 || stop % 4 == 2;
                boolean deletes = stop % 2 == 0;
                stopTogether(nodes, kills, deletes);
                for (NodeProcess node : nodes) {
                    setRoles(node, stop + 1);
                }

                List<NodeProcess> pair = new ArrayList<>(nodes);
                NodeProcess third = pair.remove(stop % nodes.size());
                pair.forEach(NodeProcess::start);
                assertQuorum(pair, stop);
                if (stop + 1 < STOPS) {
                    third.start();
                }
                System.out.printf(
                        "stop %d: SIGKILL %b, quorum-state deleted %b, %d ms%n",
                        stop, kills, deletes, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            }
            nodes.forEach(node -> assertThat(node.console()).doesNotContain("is damaged", "is copied again", "fatal"));
        }
    }

    /** Combined in the first half of the stops, and separate in the second. */
    private static void setRoles(NodeProcess node, int stop) {
        if (2 * stop >= STOPS) {
            node.addSettings("process.roles=controller", "listeners=" + CONTROLLER + "://" + node.address(CONTROLLER));
        }
    }

    private static void stopTogether(List<NodeProcess> nodes, boolean kills, boolean deletes) throws IOException {
        List<ProcessHandle> processes = nodes.stream()
                .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                .toList();
        processes.forEach(kills ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
        for (NodeProcess node : nodes) {
            assertThat(node.awaitExitCode()).as(node::consoleSinceStart).isEqualTo(kills ? 137 : 0);
            if (deletes) {
                Files.delete(node.data().resolve("__cluster_metadata-0/quorum-state"));
            }
        }
    }

    private static void assertQuorum(List<NodeProcess> pair, int stored) {
        pair.forEach(NodeProcess::awaitServing);
        try (Admin admin = admin(pair)) {
            eventually().untilAsserted(() -> {
                assertThat(admin.describeMetadataQuorum().quorumInfo().get().highWatermark())
                        .isPositive();
                assertThat(admin.describeConfigs(List.of(ALL_BROKERS))
                                .values()
                                .get(ALL_BROKERS)
                                .get()
                                .entries())
                        .anyMatch(entry ->
                                entry.name().equals(COUNTER) && entry.value().equals(value(stored)));
            });
        }
    }

    private static void store(Admin admin, int stop) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(COUNTER, value(stop)), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(ALL_BROKERS, List.of(change)))
                .all()
                .get();
    }

    private static String value(int stop) {
        return Integer.toString(1_000_000 + stop);
    }

    private static Admin admin(List<NodeProcess> nodes) {
        return Admin.create(Map.of(
                "bootstrap.controllers",
                nodes.stream().map(node -> node.address(CONTROLLER)).collect(joining(",")),
                "reconnect.backoff.max.ms",
                "100",
                "retry.backoff.max.ms",
                "200"));
    }
}
