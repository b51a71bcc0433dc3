package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.disk.DiskFaults;
import io.highwater.broker.disk.HeldSyncs;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Leadership;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code flush.messages}, consumers get nothing that a power failure of the leader could take back. */
class FlushBeforeCommitTest {
    private static final Map<String, String> EACH = Map.of("flush.messages", "1");

    @TempDir
    Path directory;

    private PartitionRoom room;
    private final HeldSyncs disk = new HeldSyncs();

    @BeforeEach
    void aBusyDisk() {
        room = new PartitionRoom(directory);
        room.disk().setFaults(disk);
    }

    @AfterEach
    void close() {
        disk.allowAll();
        room.close();
    }

    @ParameterizedTest
    @ValueSource(shorts = {-1, 0, 1})
    void theHighWatermarkWaitsForTheLeadersFlushThoughTheFollowerHasTheRecord(short acks) {
        Partition partition = room.withFollower(EACH);
        Future<AppendOutcome> response = produce(partition, acks);
        partition.fetch(PartitionRoom.replica(2, 1)).slice().release();
        assertThat(partition.highWatermark()).isZero();

        disk.allowAll();

        assertThat(response.await().error()).isEqualTo(Errors.NONE);
        assertThat(partition.highWatermark()).isOne();
    }

    @Test
    void onlyTheRecordsFromTheOneThatNeedsAFlushOnWait() {
        Partition partition = room.partition(0, Map.of("flush.messages", "3"));
        partition.lead(new Leadership(0, 0, List.of(1), List.of(1), List.of(), List.of()));
        List<Future<AppendOutcome>> responses =
                Stream.generate(() -> produce(partition, (short) -1)).limit(4).toList();
        assertThat(partition.highWatermark()).isEqualTo(2);

        disk.allowAll();
        Future.all(responses).await();

        assertThat(produce(partition, (short) -1).result().nextOffset()).isEqualTo(5);
        assertThat(partition.highWatermark()).isEqualTo(5);
    }

    @Test
    void followersGetARecordWhileTheLeaderSyncsIt() {
        Partition partition = room.withFollower(EACH);
        var unused = produce(partition, (short) -1);
        disk.awaitBegun(1);

        FetchOutcome fetched = partition.fetch(PartitionRoom.replica(2, 0));

        assertThat(fetched.slice().sizeBytes()).isPositive();
        fetched.slice().release();
    }

    @ParameterizedTest
    @ValueSource(shorts = {-1, 1})
    void aSyncThatBeganEarlierAcknowledgesNoRecord(short acks) {
        Partition partition = alone();
        Future<AppendOutcome> first = produce(partition, acks);
        disk.awaitBegun(1);
        Future<AppendOutcome> second = produce(partition, acks);

        disk.allowOne();
        first.await();

        assertThat(second.isComplete()).isFalse();
        assertThat(partition.highWatermark()).isOne();
    }

    @ParameterizedTest
    @ValueSource(shorts = {-1, 1})
    void aFailedSyncFailsTheLogAndAllWhoWait(short acks) {
        Partition partition = alone();
        Future<AppendOutcome> first = produce(partition, acks);
        disk.awaitBegun(1);
        Future<AppendOutcome> second = produce(partition, acks);

        disk.failAll(new UncheckedIOException(new IOException("Input/output error")));

        assertThat(List.of(first.await(), second.await()))
                .allMatch(outcome -> outcome.error() == Errors.KAFKA_STORAGE_ERROR);
        assertThat(partition.isGone()).isTrue();
        assertThat(partition.highWatermark()).isZero();
    }

    @Test
    void theRegularLookRepeatsASyncThatHasFailedWithoutHarm() throws IOException {
        Partition partition = alone();
        disk.failAll(new UncheckedIOException(new IOException("No space left on device")));
        assertThat(produce(partition, (short) 1).await().error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        room.disk().setFaults(DiskFaults.NONE);
        CompletableFuture<Long> committed = nextCommit(partition);

        partition.maintenance().flushIfDue();

        assertThat(committed.join()).isOne();
    }

    @Test
    void aLogThatIsAbandonedBeforeItsSyncAcknowledgesNothing() {
        Partition partition = alone();
        Future<AppendOutcome> response = produce(partition, (short) 1);
        partition.stop(Errors.KAFKA_STORAGE_ERROR);
        partition.maintenance().abandon();

        disk.allowAll();

        assertThat(response.await().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aHungSyncDelaysNeitherATimeoutNorAChangeOfLeader() {
        Partition partition = room.withFollower(EACH);
        Future<AppendOutcome> early = produce(partition, (short) -1);
        disk.awaitBegun(1);
        room.clock.advance(2_000);
        await().until(early::isComplete);
        Future<AppendOutcome> late = produce(partition, (short) -1);

        partition.follow(2, 1, 1);

        assertThat(early.result().error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        assertThat(late.result().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void afterARefusedResponseAFollowerFetchesOnlyWhenItsEndIsSynced() {
        Partition partition = room.partition(0, EACH);
        var unused = fetchOneRecord(partition);
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());
        MemoryRecords damaged = MemoryRecords.withRecords(1, Compression.NONE, 1, new SimpleRecord(new byte[1]));
        damaged.buffer().put(damaged.sizeInBytes() - 2, (byte) 1);

        Future<FetcherAction> ready =
                partition.followerSide().onAnswer(asked, new LeaderAnswer(null, 0, 0, null), damaged);

        assertThat(ready.isComplete()).isFalse();
        disk.allowAll();
        assertThat(ready.await()).isEqualTo(FetcherAction.BACK_OFF);
    }

    @Test
    void aCoordinatorGoesOnWhileItsCommitWaitsForTheSync() {
        Partition partition = alone();
        CompletableFuture<Long> committed = nextCommit(partition);

        AppendOutcome outcome = partition
                .leaderSide()
                .appendAsCoordinator(
                        Batches.of(room.clock.wallMs(), "a"), AppendOrigin.coordinator(VerificationGuards.ANY), 0);

        assertThat(outcome.nextOffset()).isOne();
        assertThat(committed).isNotDone();
        disk.allowOne();
        assertThat(committed.join()).isOne();
    }

    @Test
    void aFormerLeaderFetchesOnlyWhenItsEndIsSynced() {
        Partition partition = room.withFollower(EACH);
        Future<AppendOutcome> response = produce(partition, (short) -1);
        disk.awaitBegun(1);

        partition.follow(2, 1, 1);
        Future<FetcherAction> ready = partition.followerSide().onNewLeaderEpoch();

        assertThat(ready.isComplete()).isFalse();
        disk.allowAll();
        assertThat(ready.await()).isEqualTo(FetcherAction.GO_ON);
        assertThat(response.await().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aFollowerFetchesOnlyWhenASyncThatHasFailedWithoutHarmWasRepeated() {
        Partition partition = room.partition(0, EACH);
        Future<FetcherAction> ready = fetchOneRecord(partition);
        Future<Boolean> last = partition.maintenance().sync();
        disk.failAll(new UncheckedIOException(new IOException("No space left on device")));
        last.otherwise(false).await();
        assertThat(ready.isComplete()).isFalse();

        room.disk().setFaults(DiskFaults.NONE);

        await().until(() -> {
            room.clock.advance(FollowerSide.SYNC_AGAIN_MS);
            return ready.isComplete();
        });
        assertThat(partition.log().syncedOffset()).isOne();
    }

    @Test
    void aFormerFollowerCommitsOnlyWhenItsEndIsSynced() {
        Partition partition = room.partition(0, EACH);
        var unused = fetchOneRecord(partition);

        partition.lead(new Leadership(2, 2, List.of(1, 2), List.of(1), List.of(), List.of()));

        assertThat(partition.highWatermark()).isZero();
        CompletableFuture<Long> committed = nextCommit(partition);
        disk.allowAll();
        assertThat(committed.join()).isOne();
    }

    /** Returns when its sync has begun. */
    private Future<FetcherAction> fetchOneRecord(Partition partition) {
        partition.follow(2, 1, 1);
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());
        MemoryRecords records = MemoryRecords.withRecords(0, Compression.NONE, 1, new SimpleRecord(new byte[1]));
        Future<FetcherAction> ready =
                partition.followerSide().onAnswer(asked, new LeaderAnswer(null, 0, 0, null), records);
        disk.awaitBegun(1);
        return ready;
    }

    private Partition alone() {
        Partition partition = room.partition(0, EACH);
        partition.lead(new Leadership(0, 0, List.of(1), List.of(1), List.of(), List.of()));
        return partition;
    }

    private static CompletableFuture<Long> nextCommit(Partition partition) {
        CompletableFuture<Long> committed = new CompletableFuture<>();
        long before = partition.highWatermark();
        partition.commitsSince(partition.role().leaderEpoch()).addListener(highWatermark -> {
            if (highWatermark > before) {
                committed.complete(highWatermark);
            }
        });
        return committed;
    }

    private Future<AppendOutcome> produce(Partition partition, short acks) {
        return partition
                .leaderSide()
                .produce(
                        Batches.of(room.clock.wallMs(), "a"),
                        VerificationGuards.NONE,
                        acks,
                        1_000,
                        ValidationBudget.unbounded());
    }
}
