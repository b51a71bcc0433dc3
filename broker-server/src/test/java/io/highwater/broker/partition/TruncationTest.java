package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.OwnThread;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Leadership;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower truncates from three records to one, and a disk worker is in the middle of it: what becomes of all else
 * that comes?
 */
@Timeout(
        value = 20,
        threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a thread that waits for a lock cannot be interrupted
class TruncationTest {
    private static final int LEADER = 2;

    @TempDir
    Path directory;

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);
    private PartitionRoom room;
    private Partition partition;
    private FetchPosition asked;
    private Future<FetcherAction> truncated;

    @BeforeEach
    void truncateHalfway() throws InterruptedException {
        room = new PartitionRoom(directory);
        partition = room.partition(0, Map.of());
        partition.follow(LEADER, 1, 1);
        for (String value : List.of("a", "b", "c")) {
            partition
                    .followerSide()
                    .onAnswer(next(), answer(null), record(1, value))
                    .await();
        }
        room.duringTruncation = () -> {
            begun.countDown();
            awaitQuietly(goOn);
        };
        asked = next();
        truncated = partition.followerSide().onAnswer(asked, answer(new EpochEnd(1, 1)), MemoryRecords.EMPTY);
        assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @AfterEach
    void close() {
        goOn.countDown();
        room.close();
    }

    @Test
    void aWriteIsRefusedAtOnceAsByAnyFollower() {
        Future<AppendOutcome> refused = partition
                .leaderSide()
                .produce(Batches.of(0, "x"), VerificationGuards.ANY, (short) 1, 1_000, ValidationBudget.unbounded());

        assertThat(refused.result().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(truncated.isComplete()).isFalse();
    }

    @Test
    void aReaderGetsWhatStaysAndNothingElse() {
        FetchSpec all = new FetchSpec(0, 1 << 20, true, -1, -1, Isolation.LOG_END, false, null);
        FetchOutcome outcome = partition.fetch(all);
        int sizeBytes = outcome.slice().sizeBytes();
        outcome.slice().release();

        assertThat(sizeBytes).isEqualTo(record(1, "a").sizeInBytes());
        assertThat(outcome.highWatermark()).isEqualTo(1);
        assertThat(partition.logEndOffset()).isEqualTo(1);
    }

    @Test
    void nothingIsAskedOfTheLeaderAndNoAnswerIsUsed() {
        assertThat(partition.followerSide().next()).isNull();
        assertThat(partition
                        .followerSide()
                        .onAnswer(asked, answer(null), record(1, "d"))
                        .result())
                .isEqualTo(FetcherAction.IGNORED);

        goOn.countDown();

        assertThat(truncated.await()).isEqualTo(FetcherAction.GO_ON);
        assertThat(next().fetchOffset()).isEqualTo(1);
        assertThat(partition
                        .followerSide()
                        .onAnswer(next(), answer(null), record(1, "new"))
                        .await())
                .isEqualTo(FetcherAction.GO_ON);
    }

    @Test
    void aNewRoleWaitsForItsEnd() throws Exception {
        Leadership leadership =
                new Leadership(2, 2, List.of(PartitionRoom.NODE), List.of(PartitionRoom.NODE), List.of(), List.of());
        CompletableFuture<Boolean> later = new CompletableFuture<>();

        boolean atOnce = partition.lead(leadership);
        partition.whenLogIsBack(() -> later.complete(partition.lead(leadership)));
        goOn.countDown();

        assertThat(atOnce).isFalse();
        assertThat(later.get(10, TimeUnit.SECONDS)).isTrue();
        assertThat(partition
                        .leaderSide()
                        .produce(
                                Batches.of(0, "mine"),
                                VerificationGuards.ANY,
                                (short) 1,
                                1_000,
                                ValidationBudget.unbounded())
                        .result()
                        .baseOffset())
                .isEqualTo(1);
    }

    @Test
    void aCallForAfterItsEndIsMadeAtOnceIfThatHasCome() {
        goOn.countDown();
        truncated.await();
        AtomicInteger calls = new AtomicInteger();

        partition.whenLogIsBack(calls::incrementAndGet);

        assertThat(calls).hasValue(1);
    }

    @Test
    void retentionAndExpiryAreLeftToTheNextRound() throws Exception {
        partition.maintenance().retain();
        partition.maintenance().expireProducers();

        assertThat(partition.producers().active()).isEmpty();
        assertThat(partition.stateUnlessHung().logEndOffset()).isEqualTo(1);
    }

    @Test
    void aDeletionRefusesRequestsAtOnceAndLeavesTheFilesUntilItsEnd() throws Exception {
        partition.stop(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        Thread deletion = new Thread(partition.maintenance()::abandon);
        deletion.start();

        assertThat(partition
                        .leaderSide()
                        .produce(
                                Batches.of(0, "x"),
                                VerificationGuards.ANY,
                                (short) 1,
                                1_000,
                                ValidationBudget.unbounded())
                        .result()
                        .error())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        Objects.requireNonNull(partition.log().read(0, 1, 1, true)).release(); // it is not closed yet
        goOn.countDown();
        deletion.join();

        assertThat(truncated.await()).isEqualTo(FetcherAction.GO_ON);
        assertThat(room.failures).isEmpty();
    }

    @Test
    void anOrderlyCloseComesAfterItsEnd() throws Exception {
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
        CompletableFuture<Void> closed = OwnThread.run(() -> {
            try {
                partition.maintenance().close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        goOn.countDown();

        closed.get(10, TimeUnit.SECONDS);

        assertThat(partition.log().recoveryPoint()).isEqualTo(1);
        assertThat(room.failures).isEmpty();
    }

    private FetchPosition next() {
        return Objects.requireNonNull(partition.followerSide().next());
    }

    private static LeaderAnswer answer(@Nullable EpochEnd diverging) {
        return new LeaderAnswer(null, 3, 0, diverging);
    }

    private MemoryRecords record(int epoch, String value) {
        return MemoryRecords.withRecords(
                partition.logEndOffset(),
                Compression.NONE,
                epoch,
                new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
