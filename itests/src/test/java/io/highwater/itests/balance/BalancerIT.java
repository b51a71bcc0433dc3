package io.highwater.itests.balance;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.console.Http;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.ClusterSnapshot;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands {@code drain}, {@code balance} and {@code can-stop}, on clusters of the test kit. */
@NullUnmarked
@Tag("long")
class BalancerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String RATE = "highwater.balance.bytes.per.second";

    private HighwaterTestCluster cluster;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aBrokerIsAddedFilledDrainedAndUnregistered() throws Exception {
        start(3, "offsets.topic.num.partitions=4");
        cluster.createTopic("orders", 4, 3);
        List<String> written = Clients.writeNumbered(cluster.bootstrapServers(), "orders", 0, 100, Map.of());
        admin().alterConsumerGroupOffsets("billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(7)))
                .all()
                .get();
        assertThat(highwater("drain", "3").err()).contains("too few brokers remain for 3 replicas");
        assertThat(highwater("drain", "9"))
                .returns(1, CommandRun::exitCode)
                .extracting(CommandRun::err)
                .asString()
                .contains("There is no broker 9");

        TestBroker fourth = cluster.addBroker();
        assertThat(new JsonObject(highwater("balance", "--dry-run", "--json").out()).getInteger("copies"))
                .isEqualTo(6);
        assertThat(replicasOn(4)).isZero();
        cluster.balance();
        assertThat(replicasOn(4)).isEqualTo(6);
        assertThat(IntStream.range(0, 4)
                        .map(index -> cluster.state("orders", index).leader()))
                .containsExactlyInAnyOrder(1, 2, 3, 4);
        assertThat(highwater("balance").out())
                .contains("Nothing has to move", "broker 4:", "6 -> 6 replicas", "The cluster is balanced");

        cluster.drain(4);
        assertThat(replicasOn(4)).isZero();
        assertThatThrownBy(() -> cluster.createTopic("wide", 1, 4)).hasStackTraceContaining("InvalidReplicationFactor");
        fourth.stop();
        assertThat(highwater("drain", "4", "--unregister").out()).contains("Broker 4 is empty and unregistered");

        assertThat(Clients.readValues(cluster.bootstrapServers(), "orders"))
                .containsExactlyInAnyOrderElementsOf(written);
        assertThat(admin().listConsumerGroupOffsets("billing")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .values())
                .extracting(OffsetAndMetadata::offset)
                .containsExactly(7L);
    }

    @Test
    void aThrottledDrainIsVisibleSurvivesARestartOfAllAndLeavesTheOperatorsThrottle() throws Exception {
        start(3, RATE + "=1024", "highwater.http.port=0", "broker.session.timeout.ms=4000");
        cluster.createTopic("orders", List.of(List.of(1, 2)), Map.of("follower.replication.throttled.replicas", "0:2"));
        set("follower.replication.throttled.rate", "123456789");
        writeMegabytes("orders", 8);

        assertThat(highwater("drain", "1", "--no-wait").exitCode()).isZero();
        await().atMost(TIMEOUT)
                .until(() -> admin().listPartitionReassignments()
                                .reassignments()
                                .get()
                                .size()
                        == 1);
        await().atMost(TIMEOUT).until(() -> cluster.state("orders", 0).logEndOffset(3) > 0);
        cluster.brokers().forEach(TestBroker::kill);
        cluster.startAll();

        assertThat(highwater("balance", "--status").out()).contains("Broker 1 is being drained", "orders-0 -> [3, 2]");
        assertThat(Scrape.of(cluster.broker(2)).value("highwater_balance_moves_running"))
                .isOne();
        assertThat(Http.json(cluster.broker(2), "/api/why").encode())
                .contains("BROKER_DRAINED", "The balancer copies orders-0");
        assertThat(cluster.state("orders", 0).logEndOffset(3)).isLessThan(16);

        set(RATE, "100000000");
        assertThat(highwater("drain", "1").out()).contains("Broker 1 is empty and may go");
        assertThat(settings(ALL_BROKERS))
                .containsEntry("follower.replication.throttled.rate", "123456789")
                .allSatisfy((name, value) ->
                        assertThat(name).doesNotStartWith("highwater.moves").doesNotStartWith("leader."));
        assertThat(settings(new ConfigResource(ConfigResource.Type.TOPIC, "orders")))
                .containsEntry("follower.replication.throttled.replicas", "0:2")
                .containsEntry("leader.replication.throttled.replicas", "");
    }

    @Test
    void topicsBelowTheirMinimumTakeWritesDuringADrainAndKeepTheirSettings() throws Exception {
        String minimum = "min.insync.replicas";
        start(3, RATE + "=1024", minimum + "=2", "broker.session.timeout.ms=4000");
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        ConfigResource changed = new ConfigResource(ConfigResource.Type.TOPIC, "changed");
        for (ConfigResource topic : List.of(orders, changed)) {
            cluster.createTopic(topic.name(), List.of(List.of(1)), Map.of());
            writeMegabytes(topic.name(), 8);
        }

        assertThat(highwater("drain", "1", "--no-wait").out()).doesNotContain("refuses writes");
        await().atMost(TIMEOUT)
                .until(() -> admin().listPartitionReassignments()
                                .reassignments()
                                .get()
                                .size()
                        == 2);
        writeMegabytes("orders", 1);
        assertThat(cluster.state("orders", 0).inSyncReplicas()).containsExactly(1);
        assertThat(settings(orders)).containsEntry(minimum, "2");
        admin().incrementalAlterConfigs(Map.of(changed, change(minimum, "3").get(ALL_BROKERS)))
                .all()
                .get();
        cluster.brokers().forEach(TestBroker::kill);
        cluster.startAll();
        writeMegabytes("changed", 1);
        set(RATE, "100000000");

        await().atMost(TIMEOUT)
                .until(() -> admin().listPartitionReassignments()
                        .reassignments()
                        .get()
                        .isEmpty());
        cluster.awaitSameMetadata();
        assertThat(cluster.state("orders", 0).assignedReplicas()).doesNotContain(1);
        assertThat(settings(orders)).containsEntry(minimum, "2");
        assertThat(settings(changed)).containsEntry(minimum, "3");
        String exported = highwater("export").out();
        assertThat(exported.substring(exported.indexOf("\ntopics:"))).containsOnlyOnce(minimum);
    }

    @Test
    void aDrainEndsWhileAProducerWritesFasterThanTheThrottle() throws Exception {
        start(2, RATE + "=1000000");
        cluster.createTopic("orders", List.of(List.of(1)), Map.of());
        writeMegabytes("orders", 4);
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of())) {
            ProducerRecord<String, String> record = new ProducerRecord<>("orders", "x".repeat(40_000));
            var writes = writer.scheduleAtFixedRate(() -> producer.send(record).isDone(), 0, 10, TimeUnit.MILLISECONDS);

            assertThat(highwater("drain", "1", "--no-wait").exitCode()).isZero();

            await().atMost(TIMEOUT)
                    .until(() -> cluster.state("orders", 0).assignedReplicas().equals(List.of(2)));
            assertThat(writes.isDone()).isFalse();
        } finally {
            writer.shutdownNow();
        }
    }

    @Test
    void aCancelledDrainLetsTheBrokerTakeReplicasAgainAndLeavesAnotherToolsMove() throws Exception {
        start(3, RATE + "=1024");
        cluster.createTopic("orders", List.of(List.of(1)), Map.of());
        cluster.createTopic("theirs", List.of(List.of(1)), Map.of("follower.replication.throttled.replicas", "*"));
        writeMegabytes("orders", 8);
        writeMegabytes("theirs", 8);
        set("follower.replication.throttled.rate", "1");
        TopicPartition theirs = new TopicPartition("theirs", 0);
        admin().alterPartitionReassignments(Map.of(theirs, Optional.of(new NewPartitionReassignment(List.of(3)))))
                .all()
                .get();
        assertThat(highwater("drain", "1", "--no-wait").exitCode()).isZero();
        await().atMost(TIMEOUT)
                .until(() -> admin().listPartitionReassignments()
                                .reassignments()
                                .get()
                                .size()
                        == 2);

        assertThat(highwater("drain", "1", "--cancel").exitCode()).isZero();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(admin().listPartitionReassignments()
                                .reassignments()
                                .get())
                        .containsOnlyKeys(theirs));
        cluster.await(
                "orders",
                0,
                PartitionCondition.of(
                        "on broker 1", state -> state.assignedReplicas().equals(List.of(1))));
        cluster.createTopic("wide", 1, 3);
        assertThat(highwater("drain", "1", "--cancel").err()).contains("Broker 1 is not being drained");
    }

    @Test
    void aDeadBrokersOnlyReplicaIsNamedAndMovesWhenItReturns() {
        start(3, "highwater.http.port=0");
        cluster.createTopic("orders", List.of(List.of(3, 1), List.of(2, 3)), Map.of());
        cluster.createTopic("alone", List.of(List.of(3)), Map.of());
        List<String> written = Clients.writeNumbered(cluster.bootstrapServers(), "alone", 0, 10, Map.of());
        cluster.broker(3).stop();

        assertThat(highwater("drain", "3", "--no-wait").out())
                .contains("Partition alone-0 cannot move: no replica can lead");
        await().atMost(TIMEOUT).until(() -> Scrape.of(cluster.broker(1)).value("highwater_balance_stalled") == 1);
        assertThat(cluster.state("orders", 0).assignedReplicas()).containsExactly(2, 1);
        assertThat(Http.json(cluster.broker(1), "/api/why?topic=alone").encode())
                .contains("MOVE_STALLED");

        cluster.broker(3).start();
        cluster.drain(3);
        assertThat(Clients.readValues(cluster.bootstrapServers(), "alone")).isEqualTo(written);
    }

    @Test
    void aPartitionThatHasToMoveAlsoLeavesACordonedBroker() throws Exception {
        start(3);
        cluster.addBroker();
        cluster.createTopic("orders", List.of(List.of(1, 2), List.of(2, 3)), Map.of());
        admin().incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "2"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("cordoned.log.dirs", "*"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        await().atMost(TIMEOUT)
                .until(() -> highwater("balance", "--status", "--json").out().contains("\"cordoned\":[2]"));

        cluster.drain(1);

        assertThat(cluster.state("orders", 0).assignedReplicas()).containsExactlyInAnyOrder(3, 4);
        assertThat(cluster.state("orders", 1).assignedReplicas()).containsExactly(2, 3);
    }

    @Test
    void canStopCountsPartitionsAndTheQuorum() {
        start(3, "min.insync.replicas=2");
        cluster.createTopic("orders", 1, 3);
        cluster.await("orders", 0, fullyReplicated());
        assertThat(highwater("can-stop", "1")).isEqualTo(new CommandRun(0, "Node 1 can stop.\n", ""));

        cluster.createTopic("alone", List.of(List.of(1)), Map.of());
        cluster.broker(cluster.controller().id() == 3 ? 2 : 3).stop();
        CommandRun run = highwater("can-stop", "1", "--json");

        JsonObject answer = new JsonObject(run.out());
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(answer.getJsonArray("offline")).containsExactly("alone-0");
        assertThat(answer.getJsonArray("underMinIsr")).containsExactly("orders-0");
        assertThat(answer.getBoolean("quorumHolds")).isFalse();
    }

    @Test
    void aSingleBrokerGrowsAndASnapshotTakesTheAddedOneAway() {
        start(1);
        cluster.createTopic("orders", 2);
        ClusterSnapshot before = cluster.snapshot();
        cluster.addBroker(Map.of("broker.rack", "new"));

        cluster.drain(1);
        assertThat(cluster.state("orders", 0).assignedReplicas()).containsExactly(2);
        cluster.restore(before);

        assertThat(cluster.brokers()).hasSize(1);
        assertThat(cluster.leaderOf("orders", 0).id()).isOne();
    }

    @Test
    void changesNeedAlterOnTheClusterAndNothingElse(@TempDir Path directory) throws Exception {
        String login =
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"p\" %s;";
        start(
                2,
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config="
                        + login.formatted("root", "user_root=p user_alter=p user_describe=p user_configs=p"),
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:root;User:ANONYMOUS");
        Map<String, AclOperation> rights = Map.of(
                "alter", AclOperation.ALTER, "describe", AclOperation.DESCRIBE, "configs", AclOperation.ALTER_CONFIGS);
        Function<String, Map<String, Object>> client = user -> Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                login.formatted(user, ""));
        try (Admin root = Admin.create(client.apply("root"))) {
            root.createTopics(List.of(new NewTopic("secret", Map.of(0, List.of(1)))))
                    .all()
                    .get();
            for (var right : rights.entrySet()) {
                root.createAcls(List.of(new AclBinding(
                                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                                new AccessControlEntry(
                                        "User:" + right.getKey(), "*", right.getValue(), AclPermissionType.ALLOW))))
                        .all()
                        .get();
                Files.write(
                        directory.resolve(right.getKey()),
                        client.apply(right.getKey()).entrySet().stream()
                                .map(Object::toString)
                                .toList());
            }
            assertThatThrownBy(() -> root.incrementalAlterConfigs(change("highwater.balance.leader.racks", "orders"))
                            .all()
                            .get())
                    .hasMessageContaining("takes TOPIC:RACK");
            assertThatThrownBy(() -> root.incrementalAlterConfigs(change("highwater.moves.drain.1", "{}"))
                            .all()
                            .get())
                    .hasMessageContaining("Only highwater drain");
        }
        cluster.awaitSameMetadata();

        for (String command : List.of(
                "drain 1",
                "drain 1 --dry-run",
                "drain 1 --cancel",
                "balance",
                "balance --dry-run",
                "balance --cancel")) {
            for (String user : List.of("describe", "configs")) {
                CommandRun run = highwater((command + " --command-config " + directory.resolve(user)).split(" "));
                assertThat(run.err()).as("%s as %s", command, user).contains("Alter on the cluster");
            }
        }
        assertThat(highwater("can-stop", "1", "--command-config", directory + "/describe")
                        .out())
                .contains("secret-0");
        assertThat(highwater("drain", "1", "--command-config", directory + "/alter")
                        .exitCode())
                .isZero();
    }

    private void start(int brokers, String... settings) {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder().brokers(brokers);
        Stream.of(settings).map(each -> each.split("=", 2)).forEach(each -> builder.config(each[0], each[1]));
        cluster = builder.start();
    }

    private CommandRun highwater(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--bootstrap-server", cluster.bootstrapServers()))
                        .toArray(String[]::new));
    }

    private Admin admin() {
        return Clients.admin(cluster);
    }

    private long replicasOn(int broker) {
        return Stream.of("orders", "__consumer_offsets")
                .flatMap(topic -> IntStream.range(0, 4).mapToObj(index -> cluster.state(topic, index)))
                .filter(state -> state.assignedReplicas().contains(broker))
                .count();
    }

    /** Two records for each megabyte. */
    private void writeMegabytes(String topic, int count) {
        Clients.write(
                cluster.bootstrapServers(),
                Collections.nCopies(2 * count, new ProducerRecord<>(topic, "x".repeat(500_000))),
                Map.of());
    }

    private void set(String name, String value) throws Exception {
        admin().incrementalAlterConfigs(change(name, value)).all().get();
        cluster.awaitSameMetadata();
    }

    private static Map<ConfigResource, Collection<AlterConfigOp>> change(String name, String value) {
        return Map.of(ALL_BROKERS, List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    }

    private Map<String, String> settings(ConfigResource resource) throws Exception {
        Map<String, String> values = new HashMap<>();
        admin().describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .entries()
                .forEach(each -> values.put(each.name(), each.value()));
        return values;
    }
}
