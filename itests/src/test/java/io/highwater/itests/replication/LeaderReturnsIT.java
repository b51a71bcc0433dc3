package io.highwater.itests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No change of leader that the cluster makes by itself loses a record that was acknowledged with {@code acks=1}. */
@Tag("long")
@HighwaterCluster(brokers = 3, config = "leader.imbalance.check.interval.seconds=1")
class LeaderReturnsIT {
    private static final int PARTITIONS = 6;
    private static final int RESTARTS = Integer.getInteger("highwater.restarts", 20);

    private final HighwaterTestCluster cluster;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    LeaderReturnsIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    private interface Changes {
        void make() throws Exception;
    }

    @Test
    @Timeout(900)
    void afterEachRestartTheLeadersReturnWithAllRecords() throws Exception {
        String topic = "restarts";
        cluster.createTopic(topic, PARTITIONS, 3);

        assertNothingIsLost(topic, () -> {
            for (int restart = 0; restart < RESTARTS; restart++) {
                TestBroker broker = cluster.broker(1 + restart % 3);
                broker.stop();
                broker.start();
                // Without a delay, a follower has most records before the election reaches it.
                try (Fault _ = cluster.requests("FETCH").fromBroker(broker.id()).delay(Duration.ofMillis(100))) {
                    await().atMost(Duration.ofMinutes(3))
                            .until(() -> partitions(topic).stream()
                                    .allMatch(each -> each.isr().size() == 3
                                            && each.replicas().getFirst().equals(each.leader())));
                }
            }
        });
    }

    @Test
    void aDrainedLeaderLeavesAllRecords() throws Exception {
        String topic = "drained";
        TestBroker added = cluster.addBroker();
        cluster.createTopic(topic, Collections.nCopies(PARTITIONS, List.of(added.id(), 1)), Map.of());

        assertNothingIsLost(topic, () -> {
            try (Fault _ = added.requests("FETCH").delay(Duration.ofMillis(100))) {
                cluster.drain(added.id());
            }
        });
    }

    private void assertNothingIsLost(String topic, Changes changes) throws Exception {
        Map<String, String> settings = Map.of("acks", "1", "enable.idempotence", "false", "linger.ms", "0");
        AtomicInteger sent = new AtomicInteger();
        try (var producer = Clients.producer(cluster.bootstrapServers(), settings);
                ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor()) {
            var unused = writer.scheduleWithFixedDelay(
                    () -> {
                        int number = sent.getAndIncrement();
                        String value = Integer.toString(number);
                        var unusedAnswer = producer.send(
                                new ProducerRecord<>(topic, number % PARTITIONS, null, value), (stored, failure) -> {
                                    if (failure == null) {
                                        acknowledged.add(value);
                                    }
                                });
                    },
                    0,
                    5,
                    TimeUnit.MILLISECONDS);
            await().until(() -> acknowledged.size() > 100);
            changes.make();
        }
        for (int index = 0; index < PARTITIONS; index++) {
            cluster.await(topic, index, PartitionCondition.fullyReplicated());
        }

        Set<String> lost = new TreeSet<>(acknowledged);
        Clients.readValues(cluster.bootstrapServers(), topic).forEach(lost::remove);
        System.out.printf(
                "%s: %d sent, %d acknowledged, %d lost%n", topic, sent.get(), acknowledged.size(), lost.size());
        assertThat(lost).isEmpty();
    }

    private List<TopicPartitionInfo> partitions(String topic) {
        return Clients.described(Clients.admin(cluster), topic);
    }
}
