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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What a transaction depends on counts for a replica only on its disk. No other write asks for a sync. */
class FlushedTransactionsTest {
    private static final long PRODUCER = 7;
    private static final short ALL = -1;

    @TempDir
    Path directory;

    private PartitionRoom room;
    private final HeldSyncs disk = new HeldSyncs();

    /** The kinds of writes. */
    enum Write {
        RECORDS(false),
        IDEMPOTENT_RECORDS(false),
        OFFSETS(false),
        TRANSACTIONAL_RECORDS(true),
        TRANSACTIONAL_OFFSETS(true),
        COMMIT(true),
        ABORT(true),
        TRANSACTION_STATE(true);

        final boolean isOfTransaction;

        Write(boolean isOfTransaction) {
            this.isOfTransaction = isOfTransaction;
        }
    }

    static List<Arguments> writes() {
        List<Arguments> all = new ArrayList<>();
        for (Write write : Write.values()) {
            all.add(Arguments.of(write, true, write.isOfTransaction));
            all.add(Arguments.of(write, false, false));
        }
        return all;
    }

    @BeforeEach
    void aBusyDisk() {
        room = new PartitionRoom(directory);
        room.flushesTransactions = true;
        room.disk().setFaults(disk);
    }

    @AfterEach
    void close() {
        disk.allowAll();
        room.close();
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aLeaderCommitsAfterItsSync(Write write, boolean isEnabled, boolean waits) {
        Partition partition = partition(write, isEnabled);
        lead(partition, 0);

        var unused = write(partition, write);
        await("a worker has appended a marker")
                .until(() ->
                        partition.logEndOffset() == 1 && partition.leaderSide().takesWrites());

        assertCommits(partition, waits);
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aFollowerFetchesAgainAfterItsSync(Write write, boolean isEnabled, boolean waits) {
        Future<FetcherAction> ready = fetch(partition(write, isEnabled), write);

        assertGoesOn(ready, waits);
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aFormerFollowerCommitsAfterItsSync(Write write, boolean isEnabled, boolean waits) {
        Partition partition = partition(write, isEnabled);
        var unused = fetch(partition, write);

        lead(partition, 2);

        assertCommits(partition, waits);
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aKilledReplicaCommitsAfterItsSync(Write write, boolean isEnabled, boolean waits) {
        Partition partition = killedAfter(write, isEnabled);

        lead(partition, 2);

        assertCommits(partition, waits);
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aKilledReplicaFetchesAfterItsSync(Write write, boolean isEnabled, boolean waits) {
        Partition partition = killedAfter(write, isEnabled);

        partition.follow(2, 2, 2);

        assertGoesOn(partition.followerSide().onNewLeaderEpoch(), waits);
    }

    @Test
    void aRetryWaitsForTheSyncOfItsFirstAttempt() {
        Partition partition = leader();
        var unused = write(partition, Write.TRANSACTIONAL_RECORDS);

        Future<AppendOutcome> retry = produce(partition, batch(Write.TRANSACTIONAL_RECORDS), (short) 1);

        assertThat(retry.isComplete()).isFalse();
        disk.allowAll();
        assertThat(retry.await().nextOffset()).isOne();
    }

    @Test
    void aPlainWriteBehindATransactionWaitsOnlyForItsTurnToBeCommitted() {
        Partition partition = leader();
        Future<AppendOutcome> before = write(partition, Write.RECORDS);
        var unused = write(partition, Write.TRANSACTIONAL_RECORDS);
        disk.awaitBegun(1);

        Future<AppendOutcome> ofLeader = produce(partition, batch(Write.RECORDS), (short) 1);
        Future<AppendOutcome> ofAll = write(partition, Write.RECORDS);

        assertThat(List.of(before.isComplete(), ofLeader.isComplete(), ofAll.isComplete()))
                .containsExactly(true, true, false);
        disk.allowOne();
        assertThat(ofAll.await().nextOffset()).isEqualTo(4);
        assertThat(write(partition, Write.RECORDS).isComplete()).isTrue();
    }

    @Test
    void aFollowerSyncsNoPlainRecordsInAnOpenTransaction() {
        Partition partition = partition(Write.RECORDS, true);
        Future<FetcherAction> first = fetch(partition, Write.TRANSACTIONAL_RECORDS);
        disk.allowOne();
        first.await();

        assertThat(fetch(partition, Write.RECORDS).result()).isEqualTo(FetcherAction.GO_ON);
    }

    @Test
    void theRegularLookRepeatsASyncThatHasFailedWithoutHarm() throws IOException {
        Partition partition = leader();
        disk.failAll(new UncheckedIOException(new IOException("No space left on device")));
        assertThat(write(partition, Write.TRANSACTIONAL_RECORDS).await().error())
                .isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        room.disk().setFaults(DiskFaults.NONE);

        partition.maintenance().flushIfDue();

        await().until(() -> partition.highWatermark() == 1);
    }

    private void assertCommits(Partition partition, boolean waits) {
        assertThat(partition.highWatermark()).isEqualTo(waits ? 0 : 1);
        disk.allowAll();
        await().until(() -> partition.highWatermark() == 1);
        assertThat(partition.log().syncedOffset()).isEqualTo(waits ? 1 : 0);
    }

    private void assertGoesOn(Future<FetcherAction> ready, boolean waits) {
        assertThat(ready.isComplete()).isEqualTo(!waits);
        disk.allowAll();
        assertThat(ready.await()).isIn(FetcherAction.GO_ON, FetcherAction.IGNORED);
    }

    private Partition partition(Write write, boolean isEnabled) {
        room.flushesTransactions = isEnabled;
        room.topic = switch (write) {
            case TRANSACTION_STATE -> Topic.TRANSACTION_STATE_TOPIC_NAME;
            case OFFSETS, TRANSACTIONAL_OFFSETS -> Topic.GROUP_METADATA_TOPIC_NAME;
            default -> "orders";
        };
        return room.partition(0, Map.of());
    }

    private Partition leader() {
        Partition partition = partition(Write.RECORDS, true);
        lead(partition, 0);
        return partition;
    }

    /** The batch is only in the page cache. */
    private Partition killedAfter(Write write, boolean isEnabled) {
        fetch(partition(write, false), write).await();
        room.close();
        room = new PartitionRoom(directory);
        room.disk().setFaults(disk);
        room.wasClean = false;
        return partition(write, isEnabled);
    }

    private static void lead(Partition partition, int epoch) {
        partition.lead(new Leadership(epoch, epoch, List.of(1), List.of(1), List.of(), List.of()));
    }

    private Future<FetcherAction> fetch(Partition partition, Write write) {
        partition.follow(2, 1, 1);
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());
        MemoryRecords records = batch(write);
        records.batches().forEach(batch -> {
            batch.setLastOffset(asked.fetchOffset());
            batch.setPartitionLeaderEpoch(1);
        });
        List<Future<?>> appends = new ArrayList<>();
        Future<FetcherAction> ready = partition
                .followerSide()
                .onAnswer(asked, new LeaderAnswer(null, 0, 0, null), records, (kept, until) -> {
                    appends.add(until);
                    return kept;
                });
        appends.forEach(append -> append.await());
        return ready;
    }

    private Future<AppendOutcome> write(Partition partition, Write write) {
        LeaderSide leader = partition.leaderSide();
        return switch (write) {
            case RECORDS, IDEMPOTENT_RECORDS, TRANSACTIONAL_RECORDS -> produce(partition, batch(write), ALL);
            case COMMIT, ABORT -> leader.endTransaction(batch(write), (short) 0, 1_000);
            case OFFSETS, TRANSACTIONAL_OFFSETS, TRANSACTION_STATE ->
                Future.succeededFuture(
                        leader.appendAsCoordinator(batch(write), AppendOrigin.coordinator(VerificationGuards.ANY), 0));
        };
    }

    private static Future<AppendOutcome> produce(Partition partition, MemoryRecords batch, short acks) {
        return partition.leaderSide().produce(batch, VerificationGuards.ANY, acks, 1_000, ValidationBudget.unbounded());
    }

    private MemoryRecords batch(Write write) {
        long nowMs = room.clock.wallMs();
        return switch (write) {
            case RECORDS, OFFSETS, TRANSACTION_STATE -> Batches.of(nowMs, "a");
            case IDEMPOTENT_RECORDS -> Batches.idempotent(nowMs, PRODUCER, 0, 0, "a");
            case TRANSACTIONAL_RECORDS, TRANSACTIONAL_OFFSETS -> Batches.transactional(nowMs, PRODUCER, 0, "a");
            case COMMIT, ABORT ->
                MemoryRecords.withEndTransactionMarker(
                        nowMs,
                        PRODUCER,
                        (short) 0,
                        new EndTransactionMarker(ControlRecordType.valueOf(write.name()), 0));
        };
    }
}
