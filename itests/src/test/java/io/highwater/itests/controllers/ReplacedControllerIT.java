package io.highwater.itests.controllers;

import static io.highwater.itests.rig.InJvmQuorum.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmQuorum;
import io.highwater.itests.rig.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller comes back with an empty disk, and with the options of its first start. */
@Tag("long")
class ReplacedControllerIT {
    @TempDir
    Path directory;

    @Test
    void theFirstVoterOfADynamicQuorumFindsTheOthersAndJoinsThem() throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, true)) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 3)))
                    .all()
                    .get();
            replaceDisk(cluster, 1);
            Map<String, String> onlyItself = Map.of(
                    "controller.quorum.bootstrap.servers", cluster.node(1).address(ProcessCluster.CONTROLLER));

            cluster.node(1).start("--format", "--standalone");
            assertThat(cluster.node(1).awaitExitCode()).isEqualTo(1);
            assertRefusal(cluster, cluster.node(1).consoleSinceStart(), "has a quorum already");
            assertRefusal(cluster, refusal(cluster, InitialVoters.standalone(), onlyItself), "has a quorum already");
            assertRefusal(cluster, refusal(cluster, null, onlyItself), "no first voter is named");

            cluster.inJvm(1).formatAndStart(null, Map.of());
            assertHasOrders(cluster, 1);
        }
    }

    @Test
    void emptyStaticVotersNeedALeaderOrACopy() throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, false)) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 3)))
                    .all()
                    .get();
            replaceDisk(cluster, 1);
            cluster.inJvm(1).formatAndStart(null, Map.of());
            assertHasOrders(cluster, 1);

            replaceDisk(cluster, 1);
            replaceDisk(cluster, 2);
            cluster.inJvm(3).kill();
            cluster.node(3).start();
            eventually().until(() -> cluster.node(3).consoleSinceStart().contains("cannot be reached"));
            Map<String, String> impatient = Map.of("initial.broker.registration.timeout.ms", "1");
            assertRefusal(cluster, refusal(cluster, null, impatient), "but no leader");

            cluster.node(3).close();
            for (int id : List.of(1, 2)) {
                CommandRun format = CommandRun.of(
                        "format", "-c", cluster.node(id).settingsFile().toString(), "--no-initial-controllers");
                assertThat(format.exitCode()).as("%s", format).isZero();
                Path log = cluster.data(id).resolve("__cluster_metadata-0");
                Utils.delete(log.toFile());
                Files.createDirectory(log);
                for (Path file : cluster.files(3, "__cluster_metadata-0", "")) {
                    Files.copy(file, log.resolve(file.getFileName()));
                }
            }
            InJvmQuorum.VOTERS.forEach(id -> cluster.inJvm(id).start());
            InJvmQuorum.VOTERS.forEach(id -> assertHasOrders(cluster, id));
        }
    }

    private static void replaceDisk(InJvmQuorum cluster, int id) throws IOException {
        cluster.inJvm(id).stop();
        Utils.delete(cluster.data(id).toFile());
    }

    private static String refusal(InJvmQuorum cluster, @Nullable InitialVoters voters, Map<String, String> settings) {
        cluster.inJvm(1).formatAndStart(voters, settings);
        return cluster.inJvm(1).awaitRefusal();
    }

    private static void assertRefusal(InJvmQuorum cluster, String refusal, String cause) {
        assertThat(refusal).contains(cause, "--no-initial-controllers");
        assertThat(cluster.data(1)).doesNotExist();
    }

    private static void assertHasOrders(InJvmQuorum cluster, int id) {
        cluster.inJvm(id).awaitServing();
        try (var consumer = Clients.consumer(cluster.address(id), Map.of())) {
            assertThat(consumer.listTopics()).containsOnlyKeys("orders");
        }
    }
}
