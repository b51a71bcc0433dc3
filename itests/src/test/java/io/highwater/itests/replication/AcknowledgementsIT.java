package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.highWatermark;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.inSyncReplicasAtLeader;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.RequestSelection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * When a producer gets its acknowledgement, and for which replicas it waits. No replica lags long enough to leave the
 * in-sync replicas.
 */
@HighwaterCluster(
        brokers = 3,
        config = {
            "auto.leader.rebalance.enable=false",
            "replica.lag.time.max.ms=3600000",
            // The active controller stays the same, also if this process is paused for some seconds.
            "controller.quorum.fetch.timeout.ms=30000"
        })
@Tag("gate")
class AcknowledgementsIT {

    private final HighwaterTestCluster cluster;
    private String topic = "";

    /** The active controller is the leader, so that the others can be stopped. */
    private int leader;

    private int second;
    private int third;

    AcknowledgementsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownName(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        leader = cluster.controller().id();
        second = leader % 3 + 1;
        third = second % 3 + 1;
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.endFaults();
        cluster.startAll();
    }

    @Test
    void acksZeroWaitsForNoReplica() throws Exception {
        create(leader, second);
        try (KafkaProducer<String, String> producer = producer(Map.of("acks", "0"))) {
            producer.send(new ProducerRecord<>(topic, "0")).get();
            cluster.await(topic, 0, logEndOffset(leader, 1));
            cluster.broker(leader).pause();

            RecordMetadata sent =
                    producer.send(new ProducerRecord<>(topic, "1")).get();

            assertThat(sent.hasOffset()).isFalse();
            cluster.broker(leader).resume();
            cluster.await(topic, 0, logEndOffset(leader, 2));
        }
    }

    @Test
    void acksAllWaitsForTheSlowestInSyncReplica() throws Exception {
        create(leader, second, third);
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, "0")).get();
            cluster.await(topic, 0, fullyReplicated());
            Future<RecordMetadata> sent;
            try (HeldRequests slow = fetches(third).hold();
                    HeldRequests fast = fetches(second).hold()) {
                slow.await(1);
                fast.await(1);
                sent = producer.send(new ProducerRecord<>(topic, "1"));
                cluster.await(topic, 0, logEndOffset(leader, 2));

                fast.release(2); // one fetch gets the record, the next tells the leader
                fast.await(1);

                assertThat(cluster.state(topic, 0).logEndOffset(second)).isEqualTo(2);
                assertThat(cluster.state(topic, 0).highWatermark()).isEqualTo(1);
                assertThat(sent).isNotDone();
            }
            assertThat(sent.get().offset()).isEqualTo(1);
        }
    }

    @Test
    void aRetryAfterATimeoutIsWrittenOnce() throws Exception {
        create(leader, second);
        try (Fault produces = produces();
                KafkaProducer<String, String> producer = producer(Map.of("request.timeout.ms", "500"))) {
            Future<RecordMetadata> sent;
            try (HeldRequests held = fetches(second).hold()) {
                held.await(1);
                sent = producer.send(new ProducerRecord<>(topic, "0"));
                await().until(() -> produces.hits() > 1);
                assertThat(cluster.state(topic, 0).logEndOffset(leader)).isEqualTo(1);
                assertThat(cluster.state(topic, 0).inSyncReplicas()).hasSize(2);
            }

            assertThat(sent.get().offset()).isZero();
        }
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).containsExactly("0");
    }

    @Test
    void aRefusedRecordIsWrittenWhenEnoughReplicasAreInSync() throws Exception {
        create(leader, second);
        cluster.broker(second).stop();
        cluster.await(topic, 0, inSyncReplicasAtLeader(leader));
        try (Fault produces = produces();
                KafkaProducer<String, String> producer = producer(Map.of())) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, "0"));
            await().until(() -> produces.hits() > 1);
            assertThat(cluster.state(topic, 0).logEndOffset(leader)).isZero();

            cluster.broker(second).start();

            assertThat(sent.get().offset()).isZero();
        }
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).containsExactly("0");
    }

    @Test
    void followersReplicateIndependently() {
        create(leader, second, third);
        cluster.cut(second, third);
        cluster.cut(third, second);

        write("0");

        assertThat(cluster.state(topic, 0).inSyncReplicas()).hasSize(3);
    }

    @Test
    void acksAllDoesNotWaitForAReplicaThatIsCatchingUp() throws Exception {
        create(leader, second);
        write("0", "1");
        try (HeldRequests copying = fetches(third).hold()) {
            Clients.admin(cluster)
                    .alterPartitionReassignments(Map.of(
                            new TopicPartition(topic, 0),
                            Optional.of(new NewPartitionReassignment(List.of(leader, second, third)))))
                    .all()
                    .get();
            copying.await(1);

            write("2");

            assertThat(cluster.state(topic, 0).highWatermark()).isEqualTo(3);
            assertThat(cluster.state(topic, 0).logEndOffset(third)).isZero();
            assertThat(cluster.state(topic, 0).inSyncReplicas()).hasSize(2);
        }
        cluster.await(topic, 0, inSyncReplicas(leader, second, third));
        assertThat(cluster.await(topic, 0, fullyReplicated()).highWatermark()).isEqualTo(3);
    }

    /**
     * A replica is in sync only when the controller has agreed, but acks=all waits for it as soon as the leader has
     * proposed it.
     */
    @Test
    void acksAllWaitsForAProposedReplica() throws Exception {
        create(leader, second, third);
        cluster.broker(third).stop();
        cluster.await(topic, 0, inSyncReplicasAtLeader(leader, second));
        try (HeldRequests proposals = cluster.broker(leader)
                        .requests("ALTER_PARTITION")
                        .fromBroker(leader)
                        .hold();
                KafkaProducer<String, String> producer = producer(Map.of())) {
            cluster.broker(third).start();
            proposals.await(1);
            Future<RecordMetadata> sent;
            try (HeldRequests fetches = fetches(third).hold()) {
                fetches.await(1);

                sent = producer.send(new ProducerRecord<>(topic, "0"));
                cluster.await(topic, 0, logEndOffset(leader, 1).and(logEndOffset(second, 1)));
                assertThat(cluster.state(topic, 0).inSyncReplicas()).containsExactlyInAnyOrder(leader, second);
                assertThat(cluster.state(topic, 0).highWatermark()).isZero();
                assertThat(sent).isNotDone();
            }
            sent.get();
            assertThat(cluster.state(topic, 0).inSyncReplicas()).containsExactlyInAnyOrder(leader, second);
        }
        cluster.await(topic, 0, inSyncReplicas(leader, second, third).and(highWatermark(1)));
    }

    /** A broker that has just started has no producer ids, and asks the controller for them. */
    @Test
    void aProposalThatIsNotAnsweredHoldsUpNoNewProducer() {
        cluster.broker(second).restart();
        create(second, leader, third);
        cluster.broker(third).stop();
        cluster.await(topic, 0, inSyncReplicasAtLeader(second, leader));
        try (HeldRequests proposals = cluster.broker(leader)
                .requests("ALTER_PARTITION")
                .fromBroker(second)
                .hold()) {
            cluster.broker(third).start();
            proposals.await(1);

            InitProducerIdResponse response = RawRequests.ask(
                    cluster.broker(second),
                    new InitProducerIdRequest.Builder(new InitProducerIdRequestData()
                                    .setTransactionalId(null)
                                    .setTransactionTimeoutMs(1))
                            .build(),
                    InitProducerIdResponse.class);

            assertThat(response.data().producerId()).isNotNegative();
        }
    }

    private void create(Integer... replicas) {
        cluster.createTopic(topic, List.of(List.of(replicas)), Map.of("min.insync.replicas", "2"));
    }

    private RequestSelection fetches(int follower) {
        return cluster.broker(leader).requests("FETCH").fromBroker(follower).onTopic(topic);
    }

    /** Counts produce requests: the delay is zero. */
    private Fault produces() {
        return cluster.broker(leader).requests("PRODUCE").onTopic(topic).delay(Duration.ZERO);
    }

    private KafkaProducer<String, String> producer(Map<String, String> settings) {
        return Clients.producer(cluster.bootstrapServers(), settings);
    }

    private void write(String... values) {
        Clients.write(
                cluster.bootstrapServers(),
                List.of(values).stream()
                        .map(value -> new ProducerRecord<String, String>(topic, value))
                        .toList(),
                Map.of());
    }
}
