package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.scheduling.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The application around the brokers blocks every thread of the JVM's common pool, and the JDK's timer for futures. */
class BlockedCommonPoolTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final ForkJoinPool pool = ForkJoinPool.commonPool();
    private final CountDownLatch release = new CountDownLatch(1);

    @BeforeEach
    void block() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(pool.getParallelism() + 1);
        Runnable block = () -> {
            blocked.countDown();
            try {
                release.await(); // for which the pool adds no thread, unlike for a join
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        for (int i = 0; i < pool.getParallelism(); i++) {
            pool.execute(block);
        }
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(block);
        blocked.await();
    }

    @AfterEach
    void unblock() {
        release.countDown();
    }

    @Test
    void brokersStartElectALeaderAndCompleteATransaction() throws Exception {
        long queuedBefore = pool.getQueuedSubmissionCount();
        try (HighwaterTestCluster cluster =
                        HighwaterTestCluster.builder().brokers(3).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "shop"),
                        new StringSerializer(),
                        new StringSerializer())) {
            cluster.createTopic("orders", List.of(List.of(1, 2, 3)), Map.of());
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "before")).get();

            cluster.broker(1).kill();
            producer.send(new ProducerRecord<>("orders", "after")).get();
            producer.commitTransaction();
            producer.beginTransaction(); // its first record waits until the markers of the last one are written
            producer.send(new ProducerRecord<>("orders", "open")).get();

            assertThat(cluster.leaderOf("orders", 0).id()).isNotEqualTo(1);
            assertThat(lastStableOffset(admin)).as("two records and a marker").isEqualTo(3);
        }
        assertThat(pool.getQueuedSubmissionCount())
                .as("tasks for the common pool")
                .isEqualTo(queuedBefore);
    }

    /** No step above needs a timeout, which the brokers would only miss after a fault. */
    @Test
    void theirTimeoutsPass() {
        assertThat(Clock.SYSTEM.completeOnTimeout(new CompletableFuture<>(), "passed", 1))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo("passed");
    }

    private static long lastStableOffset(Admin admin) throws Exception {
        return admin.listOffsets(
                        Map.of(ORDERS, OffsetSpec.latest()), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }
}
