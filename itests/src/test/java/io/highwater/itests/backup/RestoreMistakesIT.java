package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator may forget or repeat in a restore. */
@Tag("long")
class RestoreMistakesIT extends WithBackupStore {
    @Test
    void aRestoreThatIsNotFinishedIsNamedUntilItIs() throws Exception {
        String earlier;
        JsonObject backup;
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            earlier = backUp(cluster).getString("id");
            backup = backUp(cluster);
        }
        String finish = "highwater restore " + backup.getString("id") + " --finish";
        try (RestoredNodes nodes = restored(backup)) {
            assertThat(tryBackup(nodes.servers()).err()).contains(finish);
            String file = nodes.node(1).settingsFile().toString();
            assertThat(CommandRun.of("restore", earlier, "--finish", "-c", file, "--bootstrap-server", nodes.servers())
                            .out())
                    .contains("restored from another backup");

            nodes.finish(backup.getString("id"));

            await().until(() -> !tryBackup(nodes.servers()).err().contains(finish));
        }
    }

    @Test
    void aSecondFinishLeavesALaterRetentionAlone() throws Exception {
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        JsonObject backup;
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            backup = backUp(cluster);
        }
        try (RestoredNodes nodes = restored(backup)) {
            nodes.finish(backup.getString("id"));
            AlterConfigOp keep = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
            nodes.admin()
                    .incrementalAlterConfigs(Map.of(orders, List.of(keep)))
                    .all()
                    .get();
            await().until(() -> nodes.admin().describeConfigs(List.of(orders)).all().get().values().stream()
                    .anyMatch(config -> "-1".equals(config.get("retention.ms").value())));

            assertThat(resultOf(nodes.tryFinish(backup.getString("id"))).getJsonArray("changedTopics"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, -1, log.retention.ms=-1, log.retention.hours=-1",
        "log.retention.minutes, 100000, log.retention.ms=6000000000, log.retention.hours=168",
        "log.cleanup.policy, compact, log.cleanup.policy=compact, log.cleanup.policy=delete"
    })
    void aDefaultThatKeptRecordsIsNotLostWithTheSettingsFile(String name, String value, String named, String meant)
            throws Exception {
        String id;
        try (HighwaterTestCluster cluster = cluster(1).config(name, value).start()) {
            id = backUp(cluster).getString("id");
        }
        try (RestoredNodes nodes = newNode()) {
            assertThat(BackupCommands.run(nodes.restoreCommand(id, nodes.node(1)))
                            .out())
                    .contains(named);
            nodes.startHighwater();

            nodes.node(1).addSettings(meant);

            CommandRun refused = nodes.tryFinish(id);
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.out()).contains(named, "with a restart", "\"changedTopics\":[]");

            nodes.killHighwater();
            nodes.startHighwater();
            assertThat(resultOf(nodes.tryFinish(id)).getJsonArray("changedTopics"))
                    .containsExactly("orders");
        }
    }

    @Test
    void aDynamicDefaultServesInPlaceOfTheFile() throws Exception {
        JsonObject backup;
        try (HighwaterTestCluster cluster =
                cluster(1).config("log.retention.hours", "-1").start()) {
            backup = backUp(cluster);
        }
        try (RestoredNodes nodes = restored(backup)) {
            keepRecordsByDefault(nodes);

            await().until(() -> nodes.tryFinish(backup.getString("id")).exitCode() == 0);
        }
    }

    /** It would lead again later, with whatever its file says. */
    @ParameterizedTest
    @CsvSource({"true, -1, 1", "false, -1, 1", "false, 168, 0"})
    void aBrokerThatIsDownMayLackADefault(boolean hasRun, String hours, int exitCode) throws Exception {
        String id;
        try (HighwaterTestCluster cluster =
                cluster(3).config("log.retention.hours", hours).start()) {
            cluster.createTopic("spread", List.of(List.of(1, 2, 3)), Map.of());
            id = backUp(cluster).getString("id");
        }
        try (RestoredNodes nodes =
                new RestoredNodes(root.resolve("restored"), 3, RestoredNodes.Quorum.STATIC, commands())) {
            nodes.restore(id);
            List.of(1, 2).forEach(node -> nodes.node(node).addSettings("log.retention.hours=-1"));
            nodes.startHighwater(hasRun ? List.of(1, 2, 3) : List.of(1, 2));
            nodes.stopHighwater(3);
            await().until(() -> nodes.admin().describeCluster().nodes().get().size() == 2);

            CommandRun first = nodes.tryFinish(id);

            assertThat(first.exitCode()).as("%s", first).isEqualTo(exitCode);
            if (exitCode != 0) {
                assertThat(first.out()).contains("Broker 3 is down", "\"changedTopics\":[]");
                keepRecordsByDefault(nodes);
                await().until(() -> nodes.tryFinish(id).exitCode() == 0);
            }
        }
    }

    @Test
    void aTopicThatIsHiddenFromTheLoginKeepsTheRestoreUnfinished() throws Exception {
        String id;
        try (HighwaterTestCluster cluster = cluster(1).topic("deleted", 1).start()) {
            id = backUp(cluster).getString("id");
        }
        AclBinding hidden = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.DENY));
        try (RestoredNodes nodes = newNode()) {
            nodes.node(1)
                    .addSettings(
                            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                            "allow.everyone.if.no.acl.found=true");
            nodes.restore(id);
            nodes.startHighwater();
            Admin admin = nodes.admin();
            admin.deleteTopics(List.of("deleted")).all().get();
            admin.createAcls(List.of(hidden)).all().get();
            await().until(() -> admin.listTopics().names().get().isEmpty());

            CommandRun refused = nodes.tryFinish(id);
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.out()).contains("orders", "needs Describe").doesNotContain("deleted");

            admin.deleteAcls(List.of(hidden.toFilter())).all().get();
            await().until(() -> admin.listTopics().names().get().contains("orders"));
            assertThat(resultOf(nodes.tryFinish(id)).getJsonArray("changedTopics"))
                    .containsExactly("orders");
        }
    }

    @Test
    void aForgottenAuthorizerIsNamedAndAShortRetentionIsNot() {
        String authorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
        String id;
        try (HighwaterTestCluster cluster = cluster(1)
                .config("authorizer.class.name", authorizer)
                .config("super.users", "User:ANONYMOUS")
                .config("log.retention.hours", "168")
                .start()) {
            id = backUp(cluster).getString("id");
        }
        try (RestoredNodes nodes = newNode()) {
            assertThat(BackupCommands.run(nodes.restoreCommand(id, nodes.node(1)))
                            .out())
                    .contains("authorizer.class.name=" + authorizer, "no ACL is enforced")
                    .doesNotContain("log.retention");
        }
    }

    /** It is the only replica in sync of some partitions, which stay offline. */
    @Test
    void aNodeThatIsFormattedInPlaceOfRestoredEmptiesNoOtherReplica() throws Exception {
        String id;
        try (HighwaterTestCluster cluster = cluster(3).start()) {
            cluster.createTopic("spread", List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)), Map.of());
            Clients.write(
                    cluster.bootstrapServers(),
                    IntStream.range(0, 3)
                            .mapToObj(index -> new ProducerRecord<>("spread", index, "k", "v"))
                            .toList(),
                    Map.of());

            id = backUp(cluster).getString("id");
        }
        try (RestoredNodes nodes =
                new RestoredNodes(root.resolve("restored"), 3, RestoredNodes.Quorum.STATIC, commands())) {
            String clusterId = "";
            for (int node : List.of(1, 2)) {
                clusterId = resultOf(BackupCommands.run(nodes.restoreCommand(id, nodes.node(node))))
                        .getString("clusterId");
            }
            Broker.format(BrokerConfig.load(nodes.node(3).settingsFile(), Map.of("highwater.cluster.id", clusterId)));
            nodes.startHighwater();

            await().until(() -> leadersOf(nodes, "spread").equals(List.of(1, 2, -1)));

            for (int node : List.of(1, 2)) {
                assertThat(SegmentFiles.file(nodes.data(node).resolve("spread-2"), 0, SegmentFiles.LOG))
                        .isNotEmptyFile();
            }
        }
    }

    private static void keepRecordsByDefault(RestoredNodes nodes) throws Exception {
        ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
        AlterConfigOp keep = new AlterConfigOp(new ConfigEntry("log.retention.ms", "-1"), AlterConfigOp.OpType.SET);
        nodes.admin().incrementalAlterConfigs(Map.of(all, List.of(keep))).all().get();
    }

    private static List<Integer> leadersOf(RestoredNodes nodes, String topic) throws Exception {
        return nodes.admin().describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .flatMap(described -> described.partitions().stream())
                .map(partition ->
                        partition.leader() == null ? -1 : partition.leader().id())
                .toList();
    }
}
