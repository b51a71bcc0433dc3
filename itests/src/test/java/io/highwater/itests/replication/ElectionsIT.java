package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.leader;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.EligibleLeadersNotAvailableException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Leader elections between brokers 2 and 3. Broker 1 is the only controller, and stays. */
@HighwaterCluster(
        config = {
            "auto.leader.rebalance.enable=false",
            "unclean.leader.election.interval.ms=500",
            "broker.heartbeat.interval.ms=500",
            "highwater.election.max.wait.ms=5000"
        })
class ElectionsIT {
    private static final PartitionCondition NO_LEADER =
            PartitionCondition.of("no leader", state -> state.leader() == -1);

    private final HighwaterTestCluster cluster;
    private String topic = "";
    private Runnable beforeTheLeaderStops = () -> {};

    ElectionsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void addBrokers(HighwaterTestCluster cluster) {
        cluster.addBroker();
        cluster.addBroker();
    }

    @BeforeEach
    void ownName(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.startAll();
    }

    @Test
    void aPreferredElectionMakesThePreferredReplicaLeader() throws Exception {
        cluster.createTopic(topic, List.of(List.of(2, 3, 1)), Map.of());
        cluster.broker(2).restart();
        cluster.await(topic, 0, inSyncReplicas(1, 2, 3).and(leader(3)));

        assertThat(elect(ElectionType.PREFERRED)).isEmpty();

        cluster.await(topic, 0, leader(2));
        assertThat(elect(ElectionType.PREFERRED)).get().isInstanceOf(ElectionNotNeededException.class);
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void aStoppedPreferredReplicaIsNotElected() throws Exception {
        cluster.createTopic(topic, List.of(List.of(2, 3, 1)), Map.of());
        cluster.broker(2).stop();

        Optional<Throwable> refusal = elect(ElectionType.PREFERRED);

        assertThat(refusal).get().isInstanceOf(PreferredLeaderNotAvailableException.class);
        cluster.await(topic, 0, leader(3).and(inSyncReplicas(1, 3)));
    }

    @Test
    void aRequestedUncleanElectionLosesRecordsThatOnlyTheOldLeaderHad() throws Exception {
        leaderStopsWithFiveRecordsThatTheOtherReplicaLacks(Map.of());
        cluster.broker(3).start();
        assertThat(cluster.state(topic, 0).leader()).isEqualTo(-1);

        assertThat(elect(ElectionType.UNCLEAN)).isEmpty();

        assertTheOtherReplicaLeadsAndTheOldLeaderFollows();
    }

    /**
     * A consumer that has read the lost records notices the new leader epoch, and continues at the offset where the
     * logs differ.
     */
    @Test
    @Tag("long")
    @Tag("portable")
    void withUncleanElectionEnabledAnOutOfSyncReplicaLeadsAtOnceAndConsumersAreReset() {
        try (KafkaConsumer<String, String> reader = Clients.consumer(cluster.bootstrapServers(), Map.of())) {
            reader.assign(List.of(new TopicPartition(topic, 0)));
            beforeTheLeaderStops = () -> readUpTo(10, reader);
            leaderStopsWithFiveRecordsThatTheOtherReplicaLacks(Map.of("unclean.leader.election.enable", "true"));

            cluster.broker(3).start();

            assertTheOtherReplicaLeadsAndTheOldLeaderFollows();
            assertThat(readUpTo(6, reader)).containsExactly(topic + "-10");
        }
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void enablingUncleanElectionLaterElectsAnOutOfSyncReplica() throws Exception {
        leaderStopsWithFiveRecordsThatTheOtherReplicaLacks(Map.of());
        cluster.broker(3).start();

        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("unclean.leader.election.enable", "true"), AlterConfigOp.OpType.SET))))
                .all()
                .get();

        assertTheOtherReplicaLeadsAndTheOldLeaderFollows();
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void anUncleanElectionNeedsALiveReplica() throws Exception {
        leaderStopsWithFiveRecordsThatTheOtherReplicaLacks(Map.of());

        assertThat(elect(ElectionType.UNCLEAN)).get().isInstanceOf(EligibleLeadersNotAvailableException.class);
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void anEligibleReplicaMayLeadAfterACleanShutdown() {
        cluster.createTopic(topic, List.of(List.of(2, 3)), Map.of("min.insync.replicas", "2"));
        List<String> written = Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 5, Map.of());
        cluster.broker(3).stop();
        cluster.await(topic, 0, inSyncReplicas(2));
        soon().untilAsserted(() -> assertThat(ids(described().elr())).containsExactly(3));
        cluster.broker(2).stop();
        cluster.await(topic, 0, NO_LEADER.and(inSyncReplicas()));
        soon().untilAsserted(() -> assertThat(ids(described().elr())).containsExactlyInAnyOrder(2, 3));

        cluster.broker(3).start();

        cluster.await(topic, 0, leader(3).and(inSyncReplicas(3)));
        soon().untilAsserted(() -> assertThat(ids(described().elr())).containsExactly(2));
        cluster.broker(2).start();
        cluster.await(topic, 0, leader(3).and(inSyncReplicas(2, 3)));
        soon().untilAsserted(() -> assertThat(described().elr()).isEmpty());
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).isEqualTo(written);
    }

    @Test
    void anEligibleReplicaMayNotLeadAfterACrash() {
        cluster.createTopic(topic, List.of(List.of(2, 3)), Map.of("min.insync.replicas", "2"));
        List<String> written = Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 5, Map.of());
        cluster.broker(3).kill();
        cluster.await(topic, 0, inSyncReplicas(2));
        cluster.broker(2).stop();
        cluster.await(topic, 0, NO_LEADER.and(eligible(2, 3)));

        cluster.broker(3).start();

        cluster.await(topic, 0, NO_LEADER.and(eligible(2)));
        cluster.awaitFenced(3, false);
        soon().untilAsserted(() -> assertThat(ids(described().lastKnownElr())).containsExactly(2));
        cluster.broker(2).start();
        cluster.await(topic, 0, leader(2).and(inSyncReplicas(2, 3)));
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).isEqualTo(written);
    }

    private void leaderStopsWithFiveRecordsThatTheOtherReplicaLacks(Map<String, String> configs) {
        cluster.createTopic(topic, List.of(List.of(2, 3)), configs);
        Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 5, Map.of());
        cluster.await(topic, 0, logEndOffset(3, 5));
        cluster.broker(3).stop();
        cluster.await(topic, 0, inSyncReplicas(2));
        Clients.writeNumbered(cluster.bootstrapServers(), topic, 5, 10, Map.of());
        beforeTheLeaderStops.run();
        cluster.broker(2).kill();
        cluster.await(topic, 0, NO_LEADER);
    }

    private void assertTheOtherReplicaLeadsAndTheOldLeaderFollows() {
        cluster.await(topic, 0, leader(3).and(inSyncReplicas(3)).and(logEndOffset(3, 5)));
        Clients.writeNumbered(cluster.bootstrapServers(), topic, 10, 11, Map.of());
        cluster.broker(2).start();
        cluster.await(topic, 0, leader(3).and(inSyncReplicas(2, 3)).and(logEndOffset(2, 6)));
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic))
                .containsExactly(topic + "-0", topic + "-1", topic + "-2", topic + "-3", topic + "-4", topic + "-10");
    }

    private List<String> readUpTo(long offset, KafkaConsumer<String, String> reader) {
        List<String> values = new ArrayList<>();
        soon().until(() -> {
            reader.poll(Duration.ofMillis(100)).forEach(one -> values.add(one.value()));
            return reader.position(new TopicPartition(topic, 0)) == offset;
        });
        return values;
    }

    private Optional<Throwable> elect(ElectionType type) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return Clients.admin(cluster)
                .electLeaders(type, Set.of(partition))
                .partitions()
                .get()
                .get(partition);
    }

    private TopicPartitionInfo described() {
        return Clients.described(Clients.admin(cluster), topic).get(0);
    }

    /** Any broker may answer, and it may have older metadata than the others. */
    private static ConditionFactory soon() {
        return await();
    }

    private static PartitionCondition eligible(Integer... brokerIds) {
        return PartitionCondition.of(
                "ELR " + List.of(brokerIds),
                state -> state.eligibleLeaderReplicas().equals(List.of(brokerIds)));
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }
}
