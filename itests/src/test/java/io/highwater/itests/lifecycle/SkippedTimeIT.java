package io.highwater.itests.lifecycle;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.inSyncReplicasAtLeader;
import static io.highwater.testkit.PartitionCondition.logEndOffset;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.BrokerTime;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker's own timeouts follow the clock of its host. Each is longer than a test may take, so only a skip ends it. */
@Tag("long")
@Tag("gate")
@Tag("portable")
@HighwaterCluster(
        brokers = 2,
        config = {
            "auto.leader.rebalance.enable=false",
            "highwater.http.port=0",
            "connections.max.idle.ms=" + SkippedTimeIT.YEAR_MS,
            "replica.lag.time.max.ms=" + 4 * SkippedTimeIT.HOUR_MS,
            "log.retention.check.interval.ms=" + SkippedTimeIT.HOUR_MS
        })
class SkippedTimeIT {
    static final long HOUR_MS = 3_600_000;
    static final long YEAR_MS = 365 * 24 * HOUR_MS;

    private static final String WAITING_WRITES =
            "kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=\"Produce\"}";

    private static BrokerTime leader;

    @BeforeAll
    static void giveTheLeaderAClock(HighwaterTestCluster cluster) {
        leader = BrokerTime.of(cluster.broker(1));
    }

    @Test
    void aWriteTimesOutAndThenItsFollowerLeavesTheInSyncReplicas(HighwaterTestCluster cluster) {
        cluster.createTopic("waits", List.of(List.of(1, 2)), Map.of("min.insync.replicas", "1"));
        cluster.await("waits", 0, fullyReplicated());
        Map<String, String> patient = Map.of(
                "enable.idempotence",
                "false",
                "retries",
                "0",
                "request.timeout.ms",
                Long.toString(HOUR_MS),
                "delivery.timeout.ms",
                Long.toString(2 * HOUR_MS));
        try (KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), patient);
                HeldRequests fetches = cluster.broker(1)
                        .requests("FETCH")
                        .fromBroker(2)
                        .onTopic("waits")
                        .hold()) {
            fetches.await(1);
            Future<RecordMetadata> write = producer.send(new ProducerRecord<>("waits", "a"));
            cluster.await("waits", 0, logEndOffset(1, 1));
            await().until(() -> Scrape.of(cluster.broker(1)).value(WAITING_WRITES) == 1);
            assertThat(write).isNotDone();

            leader.skip(2 * HOUR_MS);

            assertThatThrownBy(write::get).hasCauseInstanceOf(TimeoutException.class);
            assertThat(cluster.state("waits", 0).replica(1).inSyncReplicas()).containsExactly(1, 2);

            leader.skip(6 * HOUR_MS);

            cluster.await("waits", 0, inSyncReplicasAtLeader(1));
        }
        cluster.await("waits", 0, inSyncReplicasAtLeader(1, 2));
    }

    @Test
    void recordsExpireWhenTheirRetentionHasPassed(HighwaterTestCluster cluster) {
        cluster.createTopic(
                "expires",
                List.of(List.of(1)),
                Map.of("retention.ms", Long.toString(3 * HOUR_MS), "message.timestamp.type", "LogAppendTime"));
        Clients.writeNumbered(cluster.bootstrapServers(), "expires", 0, 5, Map.of());

        leader.skip(2 * HOUR_MS);
        assertThat(cluster.state("expires", 0).replica(1).logStartOffset()).isZero();

        leader.skip(2 * HOUR_MS);
        assertThat(cluster.state("expires", 0).replica(1).logStartOffset()).isEqualTo(5);
    }
}
