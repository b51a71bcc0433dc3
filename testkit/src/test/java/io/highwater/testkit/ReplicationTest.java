package io.highwater.testkit;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.highWatermark;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Replication between three brokers, step by step. */
@HighwaterCluster(
        brokers = 3,
        config = {"replica.lag.time.max.ms=3000", "offsets.topic.num.partitions=3"})
@Tag("long")
class ReplicationTest {
    private static final Map<String, Object> ONE_BATCH = Map.of("acks", "all", "linger.ms", 200);

    private final HighwaterTestCluster cluster;
    private final String topic;

    ReplicationTest(HighwaterTestCluster cluster, TestInfo test) {
        this.cluster = cluster;
        this.topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.endFaults();
        cluster.startAll();
    }

    /** It has a cluster of its own, where followers stay in sync however long the steps take. */
    @Test
    @Tag("portable")
    @HighwaterCluster(
            brokers = 3,
            config = {
                "replica.lag.time.max.ms=120000",
                "broker.session.timeout.ms=120000",
                "highwater.controller.disconnect.grace.ms=-1"
            })
    void aBatchIsCommittedStepByStep(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of("min.insync.replicas", "2"));
        TestClients.write(cluster, topic, tenValues());
        cluster.await(topic, 0, fullyReplicated());
        HeldRequests second =
                cluster.broker(1).requests("FETCH").fromBroker(2).onTopic(topic).hold();
        HeldRequests third =
                cluster.broker(1).requests("FETCH").fromBroker(3).onTopic(topic).hold();

        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, ONE_BATCH)) {
            second.await(1);
            third.await(1);
            assertOffsets(cluster, 10, 10, 10, 10); // T0

            Future<RecordMetadata> first = producer.send(new ProducerRecord<>(topic, "k"));
            Future<RecordMetadata> last = producer.send(new ProducerRecord<>(topic, "l"));
            cluster.await(topic, 0, logEndOffset(1, 12));
            assertOffsets(cluster, 12, 10, 10, 10); // T1: the leader has the batch

            second.release();
            cluster.await(topic, 0, logEndOffset(2, 12));
            second.await(1);
            assertOffsets(cluster, 12, 12, 10, 10); // T2: one follower has it

            third.release();
            cluster.await(topic, 0, logEndOffset(3, 12));
            third.await(1);
            assertOffsets(cluster, 12, 12, 12, 10); // T3: all have it, but the leader does not know that
            assertThat(last).isNotDone();

            second.release();
            second.await(1);
            assertOffsets(cluster, 12, 12, 12, 10); // T4: the leader knows about one follower

            third.release();
            cluster.await(topic, 0, highWatermark(12)); // T5: the leader knows about both
            assertThat(first.get().offset()).isEqualTo(10);
            assertThat(last.get().offset()).isEqualTo(11);
            assertThat(cluster.state(topic, 0).highWatermark(2)).isEqualTo(10);

            second.release();
            cluster.await(topic, 0, highWatermark(2, 12));
        }
    }

    @Test
    @Tag("portable")
    void noRecordIsLostWhenTheLeaderDies() {
        cluster.createTopic(topic, 1, 3);
        TestClients.write(cluster, topic, "a", "b");
        TestBroker leader = cluster.leaderOf(topic, 0);
        int epoch = cluster.state(topic, 0).leaderEpoch();

        leader.kill();

        PartitionState after = cluster.await(
                topic, 0, PartitionCondition.leaderEpochFrom(epoch + 1).and(PartitionCondition.hasLeader()));
        assertThat(after.leader()).isNotEqualTo(leader.id());
        assertThat(TestClients.read(cluster, topic, 2)).containsExactly("a", "b");
        leader.start();
        cluster.await(topic, 0, fullyReplicated());
    }

    @Test
    @Tag("portable")
    void aDisconnectedFollowerLeavesTheInSyncReplicasAndJoinsAgain() {
        Roles roles = roles();
        cluster.createTopic(topic, roles.assignment(), Map.of());
        TestClients.write(cluster, topic, "a");
        cluster.await(topic, 0, fullyReplicated());

        cluster.cut(roles.follower, roles.leader);
        TestClients.write(cluster, topic, "b");
        PartitionState without = cluster.await(topic, 0, inSyncReplicas(roles.leader, roles.controller));
        assertThat(without.leaderEpoch()).isZero();

        cluster.heal();
        cluster.await(topic, 0, fullyReplicated());
    }

    @Test
    void aFollowerThatGetsNoResponsesLeavesTheInSyncReplicasToo() {
        Roles roles = roles();
        cluster.createTopic(topic, roles.assignment(), Map.of());
        TestClients.write(cluster, topic, "a");
        cluster.await(topic, 0, fullyReplicated());

        cluster.cut(roles.leader, roles.follower);
        TestClients.write(cluster, topic, "b");
        PartitionState state = cluster.await(
                topic, 0, inSyncReplicas(roles.leader, roles.controller).and(highWatermark(2)));
        assertThat(state.logEndOffset(roles.follower)).isEqualTo(1);

        cluster.heal();
        cluster.await(topic, 0, fullyReplicated());
    }

    /**
     * The roles for a cut between leader and follower. The active controller is the third broker, because both must
     * reach it: the leader to change its in-sync replicas, and the follower to give ids to new producers.
     */
    private record Roles(int leader, int follower, int controller) {
        List<List<Integer>> assignment() {
            return List.of(List.of(leader, follower, controller));
        }
    }

    private Roles roles() {
        int controller = cluster.controller().id();
        return new Roles(controller % 3 + 1, (controller + 1) % 3 + 1, controller);
    }

    @Test
    void aPausedFollowerHoldsTheHighWatermarkBackUntilItIsRemoved() throws Exception {
        Roles roles = roles();
        pausedFollowerHoldsBack(roles.leader, roles.follower);
    }

    /** The leader repeats its requests at the next controller, before its own session ends. */
    @Test
    void aPausedControllerHoldsTheHighWatermarkBackUntilItIsRemoved() throws Exception {
        Roles roles = roles();
        pausedFollowerHoldsBack(roles.leader, roles.controller);
    }

    private void pausedFollowerHoldsBack(int leader, int paused) throws Exception {
        int other = 6 - leader - paused;
        cluster.createTopic(topic, List.of(List.of(leader, other, paused)), Map.of());

        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of("acks", "all"))) {
            producer.send(new ProducerRecord<>(topic, "a")).get(); // the producer has its id and knows the leader
            cluster.await(topic, 0, fullyReplicated());
            cluster.broker(paused).pause();
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, "b"));
            cluster.await(topic, 0, logEndOffset(other, 2));
            assertThat(cluster.state(topic, 0).logEndOffset(paused)).isEqualTo(1);
            sent.get();
        }
        PartitionState state = cluster.await(topic, 0, inSyncReplicas(leader, other));
        assertThat(state.leader()).isEqualTo(leader);
        assertThat(state.leaderEpoch()).isZero();

        cluster.awaitFenced(paused, true); // or that would happen during the next test
        cluster.broker(paused).resume();
        cluster.await(topic, 0, fullyReplicated());
    }

    @Test
    void aFollowerWithANewDiskCopiesTheWholeLog() {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        TestClients.write(cluster, topic, tenValues());
        cluster.await(topic, 0, fullyReplicated());

        cluster.broker(3).kill();
        cluster.broker(3).wipe();
        cluster.broker(3).start();

        assertThat(cluster.await(topic, 0, fullyReplicated()).logEndOffset(3)).isEqualTo(10);
    }

    /** The one other controller cannot elect, and still names it as the leader of an epoch that it has forgotten. */
    @Test
    @HighwaterCluster(brokers = 3)
    void theActiveControllerMayGetANewDisk(HighwaterTestCluster cluster) {
        TestBroker controller = cluster.controller();
        cluster.broker(controller.id() % 3 + 1).kill();
        cluster.createTopic(topic, List.of(List.of(controller.id())), Map.of()); // so the other one is not behind

        controller.kill();
        controller.wipe();
        controller.start();

        assertThat(cluster.isFenced(controller.id())).isFalse();
    }

    /** With its vote, one that lacks committed metadata could win. */
    @Test
    @HighwaterCluster(brokers = 3)
    void aControllerWithANewDiskLetsTheOthersElectFirst(HighwaterTestCluster cluster) {
        TestBroker controller = cluster.controller();
        int one = controller.id() % 3 + 1;
        int other = one % 3 + 1;
        cluster.cut(one, other);
        cluster.cut(other, one);
        controller.kill();
        controller.wipe();

        assertThatThrownBy(() -> controller.start(Duration.ofMillis(500))).hasMessageContaining("has a new disk");
        assertThat(controller.directory()).doesNotExist();

        controller.start(); // they cannot, so it votes after all
        assertThat(controller.isRunning()).isTrue();
    }

    @Test
    void aFailedAlterPartitionIsRepeated() {
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        TestClients.write(cluster, topic, "a");
        cluster.await(topic, 0, fullyReplicated());
        // Heartbeats continue, so the leader removes the follower, not the controller.
        HeldRequests fetches = cluster.broker(1).requests("FETCH").fromBroker(3).hold();
        // At all brokers: on a busy machine another one may become the controller.
        List<Fault> failed = cluster.brokers().stream()
                .map(broker -> broker.requests("ALTER_PARTITION")
                        .fromBroker(1)
                        .first(1)
                        .fail("UNKNOWN_SERVER_ERROR"))
                .toList();

        TestClients.write(cluster, topic, "b");

        // The producer has its answer a moment before the metadata change.
        cluster.await(topic, 0, inSyncReplicas(1, 2));
        assertThat(failed.stream().mapToInt(Fault::hits).sum()).isPositive();
        fetches.close();
        cluster.await(topic, 0, fullyReplicated());
    }

    private void assertOffsets(HighwaterTestCluster cluster, long first, long second, long third, long highWatermark) {
        PartitionState state = cluster.state(topic, 0);
        assertThat(List.of(state.logEndOffset(1), state.logEndOffset(2), state.logEndOffset(3), state.highWatermark()))
                .as("%s", state)
                .containsExactly(first, second, third, highWatermark);
    }

    private static String[] tenValues() {
        return IntStream.range(0, 10).mapToObj(Integer::toString).toArray(String[]::new);
    }
}
