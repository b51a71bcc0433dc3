package io.highwater.itests.metrics;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.inSyncReplicasAtLeader;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionState;
import io.highwater.testkit.RequestSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** The metrics of replication. All replicas stay in sync. */
@HighwaterCluster(
        brokers = 3,
        config = {
            "highwater.http.port=0",
            "auto.leader.rebalance.enable=false",
            "auto.create.topics.enable=false",
            "broker.session.timeout.ms=120000",
            "highwater.controller.disconnect.grace.ms=-1",
            "replica.lag.time.max.ms=120000"
        })
@Tag("gate")
class ReplicationMetricsIT {
    private static final int LEADER = 1;
    private static final int SLOW = 3;
    private static final String PURGATORY =
            "kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=\"%s\"}";

    private final HighwaterTestCluster cluster;
    private String topic = "";

    ReplicationMetricsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownName(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void noFaults() {
        cluster.endFaults();
    }

    @Test
    void partitionsAreCountedOnTheBrokersOfTheirReplicas() {
        double before = sum("kafka_server_replicamanager_partitioncount");

        cluster.createTopic(topic, 12, 3, Map.of("min.insync.replicas", "2"));

        eventually()
                .untilAsserted(() -> assertThat(sum("kafka_server_replicamanager_partitioncount"))
                        .isEqualTo(before + 36));
    }

    /** The fetches of the follower are held, so its lag only grows. */
    @Test
    void theLagOfAFollowerIsTheNumberOfRecordsThatItLacks() {
        create(1);
        write(0, 5);
        cluster.await(topic, 0, fullyReplicated());
        double before = in(scrape(LEADER));
        cluster.cut(LEADER, SLOW);
        double lag = 0;

        for (int written = 5; written < 50; written += 15) {
            write(written, written + 15);
            cluster.await(topic, 0, logEndOffset(2, written + 15));
            PartitionState state = cluster.state(topic, 0);
            Scrape scrape = scrape(LEADER);
            double gap = scrape.of("kafka_log_log_logendoffset", topic, 0)
                    - scrape.of("kafka_log_log_highwatermark", topic, 0);

            assertThat(lagOf(SLOW, scrape))
                    .isGreaterThan(lag)
                    .isEqualTo((double) (state.logEndOffset(LEADER) - state.logEndOffset(SLOW)))
                    .isEqualTo(gap)
                    .isEqualTo(in(scrape) - before);
            lag = lagOf(SLOW, scrape);
        }

        cluster.heal();
        cluster.await(topic, 0, fullyReplicated());
        Scrape scrape = scrape(LEADER);
        assertThat(lagOf(SLOW, scrape)).isZero();
        assertThat(scrape.of("kafka_log_log_highwatermark", topic, 0))
                .isEqualTo(scrape.of("kafka_log_log_logendoffset", topic, 0))
                .isEqualTo(50);
    }

    /** Waiting fetches of the two followers are counted too. */
    @Test
    void delayedRequestsAreCountedUntilTheyAreAnswered() throws Exception {
        create(1);
        List<KafkaConsumer<String, String>> readers = new ArrayList<>();
        HeldRequests fetches = fetchesOf(SLOW).hold();
        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.bootstrapServers(), Map.of("acks", "all"))) {
            var first =
                    producer.send(new ProducerRecord<>(topic, "answers the follower's fetch that waits at the leader"));
            fetches.await(1);
            var last = producer.send(new ProducerRecord<>(topic, "waits"));
            for (int i = 0; i < 5; i++) {
                readers.add(reader());
            }

            eventually().untilAsserted(() -> {
                readers.forEach(each -> each.poll(Duration.ofMillis(10)));
                Scrape scrape = scrape(LEADER);
                assertThat(scrape.value(PURGATORY.formatted("Fetch"))).isGreaterThanOrEqualTo(5);
                assertThat(scrape.value(PURGATORY.formatted("Produce"))).isPositive();
            });

            fetches.close();
            first.get();
            last.get();
            eventually().untilAsserted(() -> {
                Scrape scrape = scrape(LEADER);
                assertThat(scrape.value(PURGATORY.formatted("Fetch"))).isLessThanOrEqualTo(2);
                assertThat(scrape.value(PURGATORY.formatted("Produce"))).isZero();
            });
        } finally {
            readers.forEach(KafkaConsumer::close);
        }
    }

    @Test
    void followersFetchesHaveTheirOwnTimesAndSessions() {
        String cached = "kafka_server_fetchsessioncache_numincrementalfetchpartitionscached";
        Scrape before = scrape(LEADER);

        create(6);

        eventually().untilAsserted(() -> {
            Scrape after = scrape(LEADER);
            assertThat(after.value(cached) - before.value(cached))
                    .as("partitions in the fetch sessions of two followers")
                    .isEqualTo(2 * 6);
            for (String phase : List.of("requestqueue", "local", "remote", "responsequeue", "total")) {
                assertThat(grown(before, after, phase + "timems_count", "FetchFollower"))
                        .as(phase)
                        .isPositive();
            }
            assertThat(grown(before, after, "remotetimems_sum", "FetchFollower"))
                    .as("fetches wait at the end of the log")
                    .isPositive();
        });
    }

    /** The test holds a follower's fetch. However long that takes, it is part of the remote time. */
    @Test
    void theRemoteTimeOfAWriteIsTheWaitForTheFollowersNextFetch() {
        create(1);
        int writes = 2;
        Scrape before = scrape(LEADER);
        long startNanos = System.nanoTime();
        double heldMs;

        try (KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of());
                HeldRequests fetches = fetchesOf(SLOW).hold()) {
            fetches.await(1);
            // When the second write is in the log, the local time of the first is over.
            for (int end = 1; end <= writes; end++) {
                var unused = producer.send(new ProducerRecord<>(topic, "waits"));
                cluster.await(topic, 0, logEndOffset(LEADER, end));
            }
            long heldNanos = System.nanoTime();
            eventually().until(() -> scrape(LEADER).value(PURGATORY.formatted("Produce")) == writes);
            heldMs = millisSince(heldNanos);
        }

        // A request is counted after its response is sent.
        eventually().until(() -> grown(before, scrape(LEADER), "totaltimems_count", "Produce") >= writes);
        Scrape after = scrape(LEADER);
        double remote = grown(before, after, "remotetimems_sum", "Produce");
        double local = grown(before, after, "localtimems_sum", "Produce");
        assertThat(grown(before, after, "totaltimems_count", "Produce")).isEqualTo(writes);
        assertThat(remote).isBetween(heldMs, writes * millisSince(startNanos));
        assertThat(local + remote)
                .as("the wait is not counted twice")
                .isLessThanOrEqualTo(grown(before, after, "totaltimems_sum", "Produce"));
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    private void create(int partitions) {
        cluster.createTopic(topic, Collections.nCopies(partitions, List.of(LEADER, 2, SLOW)), Map.of());
        cluster.await(topic, partitions - 1, fullyReplicated().and(inSyncReplicasAtLeader(LEADER, 2, SLOW)));
    }

    private void write(int from, int to) {
        Clients.writeNumbered(
                cluster.bootstrapServers(), topic, from, to, Map.of("acks", "1", "enable.idempotence", "false"));
    }

    private KafkaConsumer<String, String> reader() {
        KafkaConsumer<String, String> reader =
                Clients.consumer(cluster.bootstrapServers(), Map.of("fetch.max.wait.ms", "25000"));
        reader.assign(List.of(new TopicPartition(topic, 0)));
        reader.poll(Duration.ofMillis(10));
        return reader;
    }

    private RequestSelection fetchesOf(int follower) {
        return cluster.broker(LEADER).requests("FETCH").fromBroker(follower).onTopic(topic);
    }

    private double in(Scrape scrape) {
        return scrape.value("kafka_server_brokertopicmetrics_messagesin_total{topic=\"" + topic + "\"}");
    }

    private double lagOf(int follower, Scrape scrape) {
        return scrape.value("highwater_follower_lag_records{topic=\"" + topic + "\",partition=\"0\",follower=\""
                + follower + "\"}");
    }

    private static double grown(Scrape before, Scrape after, String family, String request) {
        String series = "kafka_network_requestmetrics_" + family + "{request=\"" + request + "\"}";
        return after.value(series) - before.series().getOrDefault(series, 0.0);
    }

    private double sum(String series) {
        return IntStream.rangeClosed(1, 3)
                .mapToDouble(broker -> scrape(broker).value(series))
                .sum();
    }

    private Scrape scrape(int broker) {
        return Scrape.of(cluster.broker(broker));
    }

    private static ConditionFactory eventually() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }
}
