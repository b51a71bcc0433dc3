package io.highwater.itests.replication;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.highWatermark;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.inSyncReplicasAtLeader;
import static io.highwater.testkit.PartitionCondition.leader;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.BrokerTime;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.PartitionState;
import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * The stories of the replication simulation with real brokers and clients: three replicas,
 * {@code min.insync.replicas=2}.
 */
@HighwaterCluster(
        brokers = 3,
        config = {"auto.leader.rebalance.enable=false", "replica.lag.time.max.ms=3600000"})
class StoriesIT {
    private static final String ONE_BATCH_MS = "50";

    private HighwaterTestCluster cluster;
    private String topic = "";
    private int first;
    private int second;
    private int third;

    /** Some tests have a cluster of their own. */
    @BeforeEach
    void use(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.endFaults();
        cluster.startAll();
    }

    @BeforeEach
    void ownName(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    /** Sets the roles so that the active controller is the third replica, which does not stop in these stories. */
    private void createTopicLedByAnotherBrokerThanTheController() {
        createTopic(cluster.controller().id() % 3 + 1);
    }

    private void createTopicLedByTheController() {
        createTopic(cluster.controller().id());
    }

    private void createTopic(int leader) {
        first = leader;
        second = first % 3 + 1;
        third = second % 3 + 1;
        cluster.createTopic(topic, List.of(List.of(first, second, third)), Map.of("min.insync.replicas", "2"));
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {"auto.leader.rebalance.enable=false", "replica.lag.time.max.ms=120000"})
    @Tag("long")
    void theSlowFollower() throws Exception {
        BrokerTime leader = BrokerTime.of(cluster.broker(1));
        createTopic(1);
        PartitionState before;
        StateChecker watch = new StateChecker(first);
        try (KafkaConsumer<String, String> consumer = Clients.consumer(cluster.bootstrapServers(), Map.of());
                KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of());
                HeldRequests asleep = holdFetchesAfter(producer, 5_000, 3)) {
            before = cluster.state(topic, 0);
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seek(new TopicPartition(topic, 0), 5_000);
            asleep.await(1);
            HeldRequests proposals =
                    cluster.controller().requests("ALTER_PARTITION").hold();

            List<Future<RecordMetadata>> sent = send(producer, 5_000, 5_300);

            PartitionState waiting =
                    cluster.await(topic, 0, watch.over(logEndOffset(1, 5_300).and(logEndOffset(2, 5_300))));
            assertThat(offsets(waiting)).containsExactly(5_300L, 5_300L, 5_000L, 5_000L);
            assertThat(sent).noneMatch(Future::isDone);
            assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
            assertThat(consumer.endOffsets(consumer.assignment()).values())
                    .as("the end for consumers")
                    .containsExactly(5_000L);

            await("the leader to know that broker 2 has caught up")
                    .until(() -> cluster.state(topic, 0).replica(1).asLeader().followers().stream()
                            .anyMatch(follower -> follower.logEndOffset() == 5_300));
            leader.skip(180_000);
            proposals.close();
            PartitionState without = cluster.await(
                    topic, 0, watch.over(inSyncReplicasAtLeader(1, 2).and(highWatermark(5_300))));
            for (Future<RecordMetadata> one : sent) {
                one.get();
            }
            assertThat(without.logEndOffset(3)).isEqualTo(5_000);
            assertThat(without.assignedReplicas()).containsExactly(1, 2, 3);
            assertThat(without.leaderEpoch()).isEqualTo(before.leaderEpoch());
            assertThat(without.partitionEpoch()).isEqualTo(before.partitionEpoch() + 1);
            assertThat(cluster.isFenced(3)).as("its heartbeats go on").isFalse();
            await().until(() -> consumer.poll(Duration.ofMillis(100)).count() > 0);
        }

        PartitionState after = cluster.await(topic, 0, watch.over(fullyReplicated()));
        assertThat(after.partitionEpoch()).isEqualTo(before.partitionEpoch() + 2);
        assertThat(after.logEndOffset(3)).isEqualTo(5_300);
    }

    @Test
    void theDeadLeader() throws Exception {
        createTopicLedByAnotherBrokerThanTheController();
        PartitionState before;
        // Without idempotence, a write waits for the last one of its connection. So each batch has its own producer.
        Map<String, String> untilFlushed = new HashMap<>(withoutRetries());
        untilFlushed.put("linger.ms", "25000");
        try (KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of());
                KafkaProducer<String, String> early = Clients.producer(cluster.bootstrapServers(), untilFlushed);
                KafkaProducer<String, String> late = Clients.producer(cluster.bootstrapServers(), untilFlushed);
                HeldRequests ofSecond = holdFetchesAfter(producer, 990, second);
                HeldRequests ofThird = heldFetches(third)) {
            before = cluster.state(topic, 0);
            ofSecond.await(1);
            ofThird.await(1);
            List<Future<RecordMetadata>> unsure = new ArrayList<>(send(early, 990, 995));
            new Thread(early::flush).start();
            cluster.await(topic, 0, logEndOffset(first, 995));
            ofSecond.release();
            ofSecond.await(1);
            unsure.addAll(send(late, 995, 1_000));
            new Thread(late::flush).start();
            PartitionState last = cluster.await(topic, 0, logEndOffset(first, 1_000));
            assertThat(offsets(last)).containsExactly(1_000L, 995L, 990L, 990L);

            cluster.broker(first).kill();

            for (Future<RecordMetadata> one : unsure) {
                assertThatThrownBy(one::get).isNotNull();
            }
        }
        PartitionState after =
                cluster.await(topic, 0, leader(second).and(highWatermark(995)).and(logEndOffset(third, 995)));
        assertThat(after.leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
        assertThat(after.partitionEpoch()).isEqualTo(before.partitionEpoch() + 1);
        assertThat(after.assignedReplicas()).containsExactly(first, second, third);
        assertThat(after.inSyncReplicas()).containsExactlyInAnyOrder(second, third);
        assertAllBrokersKnow(second, after.leaderEpoch());

        cluster.broker(first).start();

        PartitionState back = cluster.await(topic, 0, fullyReplicated());
        assertThat(offsets(back)).containsExactly(995L, 995L, 995L, 995L);
        assertThat(cluster.lastEvents())
                .as("the truncation is an event")
                .anySatisfy(event -> assertThat(event).contains("broker " + first, topic + "-0 cut", "offset=995"));
        assertThat(back.leader()).as("leadership does not return by itself").isEqualTo(second);
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).isEqualTo(values(0, 995));
        write(995, 996);
        cluster.await(topic, 0, fullyReplicated());
        assertThat(epochsOfBatches(third)).startsWith(before.leaderEpoch()).endsWith(after.leaderEpoch());
        for (int broker : List.of(first, second, third)) {
            // The broker writes this file after the records.
            await().untilAsserted(() -> assertThat(replica(broker).resolve("leader-epoch-checkpoint"))
                    .hasContent("0\n2\n%d 0\n%d 995\n".formatted(before.leaderEpoch(), after.leaderEpoch())));
            assertThat(log(broker)).as("broker %d", broker).hasSameBinaryContentAs(log(second));
        }
    }

    @Test
    @HighwaterCluster(
            brokers = 3,
            config = {"auto.leader.rebalance.enable=false", "replica.lag.time.max.ms=8000"})
    @Tag("long")
    void theIsolatedLeader() throws Exception {
        createTopicLedByAnotherBrokerThanTheController();
        write(0, 10);
        PartitionState before = cluster.await(topic, 0, fullyReplicated());
        String isolated = cluster.broker(first).address();
        String others =
                cluster.broker(second).address() + "," + cluster.broker(third).address();
        Map<String, String> one = new HashMap<>(withoutRetries());
        one.put("acks", "1");
        Map<String, String> all = new HashMap<>(withoutRetries());
        all.put("request.timeout.ms", "8000");
        try (KafkaProducer<String, String> acksAll = Clients.producer(isolated, all);
                KafkaProducer<String, String> wantsOne = Clients.producer(isolated, one);
                KafkaConsumer<String, String> consumer = Clients.consumer(isolated, Map.of())) {
            acksAll.partitionsFor(topic);
            wantsOne.partitionsFor(topic);
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seek(new TopicPartition(topic, 0), 9);
            await().until(() -> consumer.poll(Duration.ofMillis(100)).count() == 1);
            for (int other : List.of(second, third)) {
                cluster.cut(first, other);
                cluster.cut(other, first);
            }

            Future<RecordMetadata> unsure = acksAll.send(new ProducerRecord<>(topic, "unsure"));
            cluster.await(topic, 0, logEndOffset(first, 11));
            assertThat(wantsOne.send(new ProducerRecord<>(topic, "lost")).get().offset())
                    .isEqualTo(11);

            cluster.await(topic, 0, leader(second));
            Clients.write(others, List.of(new ProducerRecord<>(topic, "kept")), Map.of());
            await().until(() -> cluster.lastEvents().stream()
                    .anyMatch(event -> event.contains("broker " + first + "  " + topic + "-0 proposed")));
            PartitionState two = cluster.state(topic, 0);
            assertThat(two.leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
            assertThat(two.highWatermark()).isEqualTo(11);
            assertThat(two.replica(first)).satisfies(old -> {
                assertThat(old.leads()).isTrue();
                assertThat(old.leaderEpoch()).isEqualTo(before.leaderEpoch());
                assertThat(old.logEndOffset()).isEqualTo(12);
                assertThat(old.highWatermark()).as("it cannot commit").isEqualTo(10);
                assertThat(old.inSyncReplicas())
                        .as("no controller agrees to fewer in-sync replicas")
                        .containsExactlyInAnyOrder(first, second, third);
            });
            assertThatThrownBy(unsure::get).hasCauseInstanceOf(TimeoutException.class);
            assertThat(consumer.poll(Duration.ofMillis(100))).as("no ghosts").isEmpty();
        }

        cluster.heal();

        PartitionState after = cluster.await(topic, 0, fullyReplicated());
        assertThat(after.leader()).isEqualTo(second);
        assertThat(offsets(after)).containsExactly(11L, 11L, 11L, 11L);
        List<String> kept = values(0, 10);
        kept.add("kept");
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).isEqualTo(kept);
    }

    @Test
    void theDeadDisk() {
        createTopicLedByTheController();
        write(0, 10);
        cluster.await(topic, 0, fullyReplicated());
        cluster.broker(third).kill();
        cluster.broker(third).wipe();
        cluster.await(topic, 0, inSyncReplicasAtLeader(first, second));
        write(10, 11);
        try (HeldRequests copying = heldFetches(third)) {
            cluster.broker(third).start();
            copying.await(1);

            cluster.broker(second).kill();
            cluster.await(topic, 0, inSyncReplicasAtLeader(first));
            try (KafkaProducer<String, String> producer =
                    Clients.producer(cluster.bootstrapServers(), withoutRetries())) {
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "refused"))
                                .get())
                        .hasCauseInstanceOf(NotEnoughReplicasException.class);
            }
            assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).isEqualTo(values(0, 11));
            assertThat(cluster.state(topic, 0).logEndOffset(third)).isZero();

            cluster.broker(second).start();
            cluster.await(topic, 0, inSyncReplicas(first, second));
            write(11, 12);
        }

        PartitionState after = cluster.await(topic, 0, fullyReplicated());
        assertThat(offsets(after)).containsExactly(12L, 12L, 12L, 12L);
        assertThat(Clients.readValues(cluster.bootstrapServers(), topic)).isEqualTo(values(0, 12));
    }

    /**
     * Checks each state: all in-sync replicas have the committed records, no follower is ahead of the leader, and the
     * high watermark never decreases.
     */
    private static final class StateChecker {
        private final int leader;
        private PartitionState before;

        /** @param leader the broker with the lowest id, so that its state is read before that of its followers */
        StateChecker(int leader) {
            this.leader = leader;
        }

        PartitionCondition over(PartitionCondition condition) {
            return PartitionCondition.of(condition.toString(), state -> {
                check(state);
                return condition.holds(state);
            });
        }

        private void check(PartitionState state) {
            for (int inSync : state.replica(leader).inSyncReplicas()) {
                assertThat(state.highWatermark()).as("%s", state).isLessThanOrEqualTo(state.logEndOffset(inSync));
            }
            if (before != null) {
                assertThat(state.highWatermark()).isGreaterThanOrEqualTo(before.highWatermark());
                before.replicas()
                        .keySet()
                        .forEach(id -> assertThat(before.logEndOffset(id))
                                .as("%s after %s", state, before)
                                .isLessThanOrEqualTo(state.logEndOffset(leader)));
            }
            before = state;
        }
    }

    /**
     * Writes some committed records, so that the producer knows the leader, and then holds the fetches of a follower.
     */
    private HeldRequests holdFetchesAfter(KafkaProducer<String, String> producer, int records, int follower)
            throws ExecutionException, InterruptedException {
        for (Future<RecordMetadata> one : send(producer, 0, records)) {
            one.get();
        }
        cluster.await(topic, 0, fullyReplicated());
        return heldFetches(follower);
    }

    private HeldRequests heldFetches(int follower) {
        return cluster.broker(first)
                .requests("FETCH")
                .fromBroker(follower)
                .onTopic(topic)
                .hold();
    }

    private void write(int from, int to) {
        Clients.writeNumbered(cluster.bootstrapServers(), topic, from, to, Map.of());
    }

    private List<Future<RecordMetadata>> send(KafkaProducer<String, String> producer, int from, int to) {
        return values(from, to).stream()
                .map(value -> producer.send(new ProducerRecord<>(topic, value)))
                .toList();
    }

    private List<String> values(int from, int to) {
        return new ArrayList<>(
                IntStream.range(from, to).mapToObj(i -> topic + "-" + i).toList());
    }

    private static Map<String, String> withoutRetries() {
        return Map.of(
                "retries",
                "0",
                "enable.idempotence",
                "false",
                "acks",
                "all",
                "linger.ms",
                ONE_BATCH_MS,
                "request.timeout.ms",
                "90000");
    }

    /** Where the three logs end, and the high watermark. */
    private List<Long> offsets(PartitionState state) {
        return List.of(
                state.logEndOffset(first),
                state.logEndOffset(second),
                state.logEndOffset(third),
                state.highWatermark());
    }

    private void assertAllBrokersKnow(int leader, int epoch) {
        for (TestBroker broker : cluster.brokers()) {
            if (broker.isRunning()) {
                await().untilAsserted(() -> {
                    MetadataResponsePartition told = RawRequests.ask(
                                    broker,
                                    MetadataRequest.Builder.forTopicNames(List.of(topic), false)
                                            .build(),
                                    MetadataResponse.class)
                            .data()
                            .topics()
                            .find(topic)
                            .partitions()
                            .get(0);
                    assertThat(List.of(told.leaderId(), told.leaderEpoch())).containsExactly(leader, epoch);
                });
            }
        }
    }

    private List<Integer> epochsOfBatches(int broker) throws IOException {
        List<Integer> epochs = new ArrayList<>();
        try (FileRecords records = FileRecords.open(log(broker).toFile(), false)) {
            records.batches().forEach(batch -> epochs.add(batch.partitionLeaderEpoch()));
        }
        return epochs;
    }

    private Path replica(int broker) {
        return cluster.broker(broker).directory().resolve(topic + "-0");
    }

    private Path log(int broker) {
        Path log = replica(broker).resolve("00000000000000000000.log");
        assertThat(Files.exists(log)).isTrue();
        return log;
    }
}
