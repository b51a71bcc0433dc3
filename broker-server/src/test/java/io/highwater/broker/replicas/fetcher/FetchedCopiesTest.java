package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.peer.LeaderAnswers;
import io.highwater.storage.log.FetchedRecords;
import io.vertx.core.Future;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Fetched records that need a disk worker wait in memory that is counted. */
class FetchedCopiesTest extends FetchersFixture {
    private static final String MOST_OF_A_RESPONSE = "x".repeat(6 << 20);

    private final CountDownLatch diskWorks = new CountDownLatch(1);

    @BeforeEach
    void holdAppends() throws Exception {
        follow(LEADER, EPOCH);
        leader.nextFetch();
        for (int i = 0; i < 2; i++) {
            var unused = node.disk.submit(Lane.APPEND, partition.disk(), () -> diskWorks.await(30, TimeUnit.SECONDS));
        }
    }

    @AfterEach
    void releaseAppends() {
        diskWorks.countDown();
    }

    @Test
    void nothingMoreIsFetchedWhileMuchWaitsForTheDisk() throws Exception {
        followWithAnotherTopic(node.create("others", 1).id());
        follow(LEADER, EPOCH);

        leader.answer(answer(records(0, MOST_OF_A_RESPONSE), 0));
        await().until(() -> memory.usedBytes() > MOST_OF_A_RESPONSE.length());
        awaitEventLoops();
        diskWorks.countDown();

        leader.nextFetch();
        assertThat(partition.logEndOffset()).isOne();
        await().until(() -> memory.usedBytes() == 0);
    }

    @Test
    void otherPartitionsGoOnWhileLittleWaits() throws Exception {
        var others = node.create("others", 1).id();
        followWithAnotherTopic(others);
        follow(LEADER, EPOCH);

        leader.answer(answer(records(0, "a"), 0));

        assertThat(leader.nextFetch().topics())
                .extracting(FetchRequestData.FetchTopic::topicId)
                .containsExactly(others);
        assertThat(memory.usedBytes()).isPositive();
    }

    @Test
    void recordsWithoutRoomAreFetchedAgain() throws Exception {
        MemoryPool.Holding others = memory.open("others");
        others.add(2 * memory.maxBytes());
        memory.setMaxBytes(1 << 20);

        leader.answer(answer(records(0, MOST_OF_A_RESPONSE), 0));
        leader.nextFetch();

        assertThat(partition.logEndOffset()).isZero();
        others.releaseAll();
        assertThat(memory.usedBytes()).isZero();
        diskWorks.countDown();
        leader.answer(answer(records(0, MOST_OF_A_RESPONSE), 0));
        await().until(() -> partition.logEndOffset() == 1);
    }

    @Test
    void recordsOfTheUsualSizeWaitAlthoughAnotherDiskFillsThePool() throws Exception {
        followWithAnotherTopic(node.create("others", 1).id());
        follow(LEADER, EPOCH);
        memory.setMaxBytes(32 << 20);
        memory.open("a hung disk").add(2 * memory.maxBytes());

        leader.answer(answer(records(0, "x".repeat(3 << 19)), 0));
        leader.nextFetch();
        diskWorks.countDown();

        await().until(() -> partition.logEndOffset() == 1);
    }

    /** The fetcher keeps the last outcome of each partition. */
    @Test
    void anOutcomeKeepsNoRecords() throws Exception {
        MemoryRecords records = records(0, MOST_OF_A_RESPONSE);
        Future<FetcherAction> outcome = partition
                .followerSide()
                .onAnswer(
                        partition.followerSide().next(),
                        LeaderAnswers.of(
                                new PartitionData().setLogStartOffset(0).setRecords(records)),
                        records);
        assertThat(outcome.isComplete()).isFalse();
        diskWorks.countDown();

        assertThat(outcome.await()).isEqualTo(FetcherAction.GO_ON);
        assertThat(bytesOfRecordsIn(outcome, 3)).isZero();
    }

    private static long bytesOfRecordsIn(Object holder, int depth) throws IllegalAccessException {
        if (holder instanceof FetchedRecords records) {
            return records.bytes().remaining();
        }
        long bytes = 0;
        if (holder != null && depth > 0) {
            for (Field field : holder.getClass().getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                    bytes += bytesOfRecordsIn(field.get(holder), depth - 1);
                }
            }
        }
        return bytes;
    }
}
