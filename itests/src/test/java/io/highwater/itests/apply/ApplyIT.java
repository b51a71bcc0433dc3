package io.highwater.itests.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code apply} on three brokers, where everybody may do what no ACL is about. */
@NullUnmarked
@Tag("long")
@Tag("gate")
class ApplyIT {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"p\" %s;";

    private static HighwaterTestCluster cluster;
    private static Admin admin;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .config("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("inter.broker.listener.name", "PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .config(
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        LOGIN.formatted("root", "user_root=p user_ci=p"))
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("super.users", "User:root;User:ANONYMOUS")
                .config("allow.everyone.if.no.acl.found", "true")
                .config("min.insync.replicas", "1")
                .config("log.retention.hours", "1")
                .config("highwater.state.max.bytes", "200000000")
                .start();
        admin = Admin.create(Map.copyOf(client("root")));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @AfterEach
    void empty() throws Exception {
        admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        admin.deleteTopics(admin.listTopics().names().get()).all().get();
    }

    @Test
    void whatAnEntryLeavesOutStaysAndItsSettingsAreTheWholeList() throws Exception {
        succeed(
                "topics: {a: {partitions: 2, settings: {flush.ms: 5, segment.ms: 7}}, b: {settings: {flush.ms: 5}}, c: {}}");
        String file = "topics: {a: {settings: {flush.ms: 4}}, b: {}}";

        CommandRun dryRun = apply("root", file, "--dry-run");

        assertThat(dryRun.exitCode()).isEqualTo(3);
        assertThat(dryRun.out().lines())
                .containsExactly(
                        "~ topic a: flush.ms 5 -> 4",
                        "~ topic a: segment.ms 7 -> default (604800000)",
                        "The cluster also has 1 topic (c), which this run does not own.",
                        "2 differences. Nothing was changed.");
        assertThat(succeed(file)).contains("Made 2 changes.");
        assertThat(apply("root", file, "--dry-run").exitCode()).isZero();
        assertThat(export())
                .contains("partitions: 2", "flush.ms: 4", "flush.ms: 5", "  c:")
                .doesNotContain("segment");
    }

    @Test
    void eachMistakeThatOnlyTheClusterSeesIsNamedAndNothingChanges() throws Exception {
        succeed("topics: {old: {partitions: 2, replication.factor: 2}, o.k: {replication.factor: 1}}");
        String before = export();

        CommandRun run = apply("root", """
                topics:
                  good: {}
                  typo:
                    settings:
                      retention.m: 5
                      segment.ms: soon
                  wide: {replication.factor: 4}
                  narrow: {replication.factor: 1, settings: {min.insync.replicas: 2}}
                  old: {partitions: 1, replication.factor: 4}
                  o_k: {}
                  huge: {partitions: 2000000000}
                acls: [{principal: "User:a", host: 10.0.0.0/99, topic: good, allow: read}]
                quotas: [{user: a, producer_byte_rate: 0.5}]
                """);

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err())
                .contains(
                        "has 9 mistakes",
                        ":5: unknown setting \"retention.m\"; did you mean retention.ms?",
                        ":6: segment.ms",
                        ":7: the cluster refuses the topic wide",
                        ":9: old has 2 partitions",
                        "too few brokers for 4 replicas",
                        ":10: the cluster refuses the topic o_k",
                        ":11: the cluster refuses the topic huge",
                        ":12: the host \"10.0.0.0/99\" cannot be used",
                        ":13: the cluster refuses this");
        assertThat(export()).isEqualTo(before);
    }

    @Test
    void theLimitOfPartitionsCountsForTheWholeFile() throws Exception {
        String topics = IntStream.range(0, 100)
                .mapToObj(at -> "  t" + at + ": {partitions: 1000}\n")
                .collect(Collectors.joining());

        assertThat(apply("root", "topics:\n" + topics, "--dry-run").err())
                .contains(":2: the file adds 100000 partitions in all");
        succeed("topics:\n" + topics.replace("1000", "1, replication.factor: 1"));
        assertThat(apply("root", "topics:\n" + topics, "--dry-run").err())
                .contains(":2: the file adds 99900 partitions in all");
    }

    @Test
    void droppingRecordsAndMovingKeysEachNeedTheirFlag() throws Exception {
        succeed("topics: {t: {partitions: 1, settings: {retention.ms: 3600001}}}");
        String before = export();
        String file = "topics: {new: {}, t: {partitions: 2, settings: {}}}";

        assertThat(apply("root", file, "--allow-moving-keys").err())
                .contains("retention.ms 3600001 -> default (3600000)", "needs --allow-dropping-records");
        assertThat(apply("root", file, "--allow-dropping-records").err()).contains("needs --allow-moving-keys");
        assertThat(apply("root", file, "--dry-run").exitCode()).isEqualTo(3);
        assertThat(export()).isEqualTo(before);

        assertThat(succeed(file, "--allow-dropping-records", "--allow-moving-keys"))
                .contains("Made 3 changes.");
    }

    @Test
    void newAclsDoNotLockTheRunOutAndAMissingRightChangesNothing() throws Exception {
        String locking = """
                acls:
                  - {principal: "User:other", cluster: kafka-cluster, allow: all}
                  - {principal: "User:ci", cluster: kafka-cluster, allow: [describe, describe-configs]}
                  - {principal: "User:other", topic: secret, allow: all}
                  - {principal: "User:ci", topic: shown, allow: [describe, describe-configs]}
                topics: {secret: {}, shown: {}}
                quotas: [{user: other, request_percentage: 50}]
                """;
        assertThat(apply("ci", locking).err()).contains("User:ci loses alter on the cluster, and runs this command");
        assertThat(apply("ci", locking, "--allow-locking-out", "User:ci")).matches(run -> run.exitCode() == 0);
        String before = export();
        assertThat(before).contains("topic: secret", "request_percentage: 50");

        String file =
                "topics: {mine: {}, shown: {settings: {flush.ms: 1}}}\nacls: [{principal: \"User:a\", topic: a, allow: all}]";
        assertThat(apply("ci", file).err())
                .contains("needs AlterConfigs on the topic shown", "needs Alter on the cluster");
        assertThat(apply("ci", file, "--dry-run").exitCode()).isEqualTo(3);
        assertThat(apply("ci", "topics: {secret: {}}").err())
                .contains("needs Describe and DescribeConfigs on the topic");
        assertThat(export()).isEqualTo(before);
        assertThat(run("ci", cluster.bootstrapServers(), "export"))
                .matches(run ->
                        run.exitCode() == 1 && run.out().isEmpty() && run.err().contains("also on secret"));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "other")),
                        List.of(new ClientQuotaAlteration.Op("request_percentage", null)))))
                .all()
                .get();
    }

    @Test
    void aNewFactorIsThrottledOutlivesItsCommandAndNeverStopsWrites() throws Exception {
        succeed("topics: {t: {partitions: 1, replication.factor: 1}}");
        write(8);
        throttle("1024");
        String wider = "topics: {t: {replication.factor: 3, settings: {min.insync.replicas: 2}}}";

        assertThat(apply("root", wider, "--no-wait").out()).contains("still moving", "Run this command again");
        awaitMoves(1);
        write(1);
        assertThat(export()).contains("replication.factor: 3", "settings: {}");
        assertThat(cluster.state("t", 0).inSyncReplicas()).hasSize(1);

        throttle("100000000");
        succeed(wider);
        assertThat(export()).contains("min.insync.replicas: 2");
        assertThat(cluster.state("t", 0).inSyncReplicas()).hasSize(3);

        int leader = cluster.leaderOf("t", 0).id();
        String narrow = "topics: {t: {replication.factor: 1, settings: {}}}";
        assertThat(apply("root", narrow).err())
                .contains("keeps fewer copies of its records, needs", "with fewer copies, needs");
        succeed(narrow, "--allow-dropping-records");
        assertThat(cluster.state("t", 0).assignedReplicas()).containsExactly(leader);
        assertThat(Clients.readAll(cluster.bootstrapServers(), "t", client("root")))
                .hasSize(9);
    }

    @Test
    void aTopicWithFewerReplicasThanItsMinimumIsCreatedAndTakesWritesWhileItGetsMore() throws Exception {
        String file = "topics: {t: {partitions: 1, replication.factor: %d, settings: {min.insync.replicas: 2}}}";
        succeed(file.formatted(1));
        throttle("1024");
        cluster.awaitSameMetadata();
        String before = export();
        write(8);

        String wider = "topics: {t: {replication.factor: 3}}";
        succeed(wider, "--no-wait");
        awaitMoves(1);
        write(1);
        awaitMinimum("2");
        assertThat(export()).contains("replication.factor: 3", "min.insync.replicas: 2");
        CommandRun meanwhile = apply("root", file.formatted(3), "--dry-run");
        assertThat(meanwhile.out()).contains("still being changed", "No other differences.");
        assertThat(meanwhile.exitCode()).isEqualTo(3);

        succeed(before, "--allow-dropping-records");
        awaitMoves(0);
        awaitMinimum("2");
        assertThat(export()).isEqualTo(before);

        succeed(wider, "--no-wait");
        awaitMoves(1);
        throttle("100000000");
        // The balancer can pause between two moves.
        await().atMost(Duration.ofSeconds(60))
                .until(() -> apply("root", wider, "--dry-run").exitCode() == 0);
        cluster.awaitSameMetadata();
        awaitMinimum("2");
        assertThat(cluster.state("t", 0).inSyncReplicas()).hasSize(3);
        assertThat(apply("root", before).err()).contains("factor of 1, below its min.insync.replicas of 2");
    }

    @Test
    void aSecondRunThroughABrokerThatLagsFindsNoDifference() throws Exception {
        TestBroker controller = cluster.controller();
        TestBroker lagging = cluster.broker(controller.id() == 1 ? 2 : 1);
        String file = "topics: {t: {replication.factor: 1, settings: {retention.ms: %d}}}";
        succeed(file.formatted(10));

        try (var held = controller.requests("FETCH").fromBroker(lagging.id()).hold()) {
            succeed(file.formatted(20));
            Path second = Files.writeString(directory.resolve("second.yaml"), file.formatted(20));

            assertThat(run("root", lagging.address(), "apply", second.toString())
                            .out())
                    .contains("No differences.");
            assertThat(held.hits()).isPositive();
        }
        cluster.awaitSameMetadata();
    }

    private static void awaitMoves(int count) {
        await().atMost(Duration.ofSeconds(60))
                .until(() ->
                        admin.listPartitionReassignments().reassignments().get().size() == count);
    }

    private static void awaitMinimum(String value) {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> admin.describeConfigs(List.of(topic))
                        .all()
                        .get()
                        .get(topic)
                        .get("min.insync.replicas")
                        .value()
                        .equals(value));
    }

    private static void write(int records) {
        Clients.write(
                cluster.bootstrapServers(),
                Collections.nCopies(records, new ProducerRecord<>("t", "x".repeat(900_000))),
                client("root"));
    }

    private static void throttle(String rate) throws Exception {
        var change = new AlterConfigOp(
                new ConfigEntry("highwater.balance.bytes.per.second", rate), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private static Map<String, String> client(String user) {
        return Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN.formatted(user, ""));
    }

    private String export() throws Exception {
        CommandRun run = run("root", cluster.bootstrapServers(), "export");
        assertThat(run.err()).isEmpty();
        return run.out();
    }

    private String succeed(String text, String... flags) throws Exception {
        CommandRun run = apply("root", text, flags);
        assertThat(run).matches(each -> each.exitCode() == 0);
        return run.out();
    }

    private CommandRun apply(String user, String text, String... flags) throws Exception {
        Path file = Files.writeString(directory.resolve("cluster.yaml"), text);
        return run(
                user,
                cluster.bootstrapServers(),
                Stream.concat(Stream.of("apply", file.toString()), Stream.of(flags))
                        .toArray(String[]::new));
    }

    private CommandRun run(String user, String servers, String... words) throws Exception {
        Path settings = Files.write(
                directory.resolve(user + ".properties"),
                client(user).entrySet().stream().map(Object::toString).toList());
        return CommandRun.of(Stream.concat(
                        Stream.of(words),
                        Stream.of("--command-config", settings.toString(), "--bootstrap-server", servers))
                .toArray(String[]::new));
    }
}
