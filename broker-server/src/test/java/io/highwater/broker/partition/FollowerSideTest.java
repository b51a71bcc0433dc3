package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Leadership;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowerSideTest {
    private static final int LEADER = 2;

    @TempDir
    Path directory;

    private PartitionRoom room;

    @BeforeEach
    void open() {
        room = new PartitionRoom(directory);
    }

    @AfterEach
    void close() {
        room.close();
    }

    @Test
    void theLeadersLogStartIsTakenOver() {
        Partition partition = follower(Map.of());

        bring(partition, records(1, "a", "b", "c"), 3, 2);

        assertThat(partition.logStartOffset()).isEqualTo(2);
        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @Test
    void recordsBehindAHoleAreFetchedAgain() {
        Partition partition = follower(Map.of());
        bring(partition, records(1, "a"), 9, 0);

        FetcherAction outcome = bring(partition, records(5, 1, "b"), 9, 0).await();

        assertThat(outcome).isEqualTo(FetcherAction.BACK_OFF);
        assertThat(partition.logEndOffset()).isEqualTo(1);
    }

    @Test
    void aReaderOfAFollowerIsToldWhenMoreIsCommitted() {
        Partition partition = follower(Map.of());
        bring(partition, records(1, "a"), 0, 0);
        var woken = new AtomicBoolean();
        DelayedFetch fetch = new DelayedFetch(1, 1, room.clock, expired -> woken.set(!expired));
        fetch.watch(partition, 0, Isolation.HIGH_WATERMARK, 1_000);
        fetch.park(3_600_000);
        assertThat(woken).isFalse();

        bring(partition, MemoryRecords.EMPTY, 1, 0);

        assertThat(woken).isTrue();
    }

    @Test
    void onlyTheLeaderOfAWriteConfirmsIt() {
        Partition partition = room.withFollower(Map.of());
        List<Long> heard = new ArrayList<>();
        partition.commitsSince(0).addListener(heard::add);

        partition.follow(LEADER, 1, 1);
        bring(partition, records(1, "a", "b"), 1, 0);
        assertThat(partition.commitsSince(0)).isNull();
        partition.lead(new Leadership(2, 2, List.of(1), List.of(1), List.of(), List.of()));

        assertThat(partition.highWatermark()).isEqualTo(2);
        assertThat(heard).containsOnly(0L);
        assertThat(partition.commitsSince(0)).isNull();
        assertThat(partition.commitsSince(2)).isNotNull();
    }

    @Test
    void aLogWithoutEpochsKeepsOnlyWhatIsCommitted() {
        Partition partition = follower(Map.of());
        bring(partition, oldRecords("a"), 1, 0);
        bring(partition, oldRecords(1, "b"), 1, 0);
        assertThat(partition.logEndOffset()).isEqualTo(2);

        FetcherAction outcome = partition.followerSide().onNewLeaderEpoch().await();

        assertThat(outcome).isEqualTo(FetcherAction.GO_ON);
        assertThat(partition.logEndOffset()).isEqualTo(1);
    }

    @Test
    void aFollowerThatIsCutInsideABatchGoesOnWithTheLeadersBatch() {
        Partition partition = follower(Map.of());
        bring(partition, records(1, "a"), 0, 0);
        bring(partition, records(1, 1, "b", "c"), 3, 0);
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());

        partition
                .followerSide()
                .onAnswer(asked, new LeaderAnswer(null, 3, 0, new EpochEnd(1, 2)), MemoryRecords.EMPTY)
                .await();

        assertThat(partition.highWatermark()).isEqualTo(1);
        assertThat(bring(partition, records(1, 1, "x", "y"), 3, 0).result()).isEqualTo(FetcherAction.GO_ON);
        assertThat(partition.highWatermark()).isEqualTo(3);
    }

    @Test
    void whatMustBeFlushedIsFlushedBeforeTheNextFetch() {
        Partition partition = follower(Map.of("flush.messages", "1"));

        Future<FetcherAction> outcome = bring(partition, records(1, "a"), 0, 0);

        assertThat(outcome.await()).isEqualTo(FetcherAction.GO_ON);
        assertThat(partition.log().syncedOffset()).isEqualTo(1);
    }

    @Test
    void takesNoRecordsWhileTheRoomThatIsLeftIsTheMetadatas() {
        Partition partition = follower(Map.of());
        room.diskIsFull = true;
        FetcherAction refused = bring(partition, records(1, "a"), 1, 0).result();
        long endMeanwhile = partition.logEndOffset();
        assertThat(partition.followerSide().hadNoRoom()).isTrue();
        assertThat(partition.followerSide().hadNoRoom()).isFalse();
        room.diskIsFull = false;

        FetcherAction taken = bring(partition, records(1, "a"), 1, 0).result();

        assertThat(refused).isEqualTo(FetcherAction.BACK_OFF);
        assertThat(endMeanwhile).isZero();
        assertThat(taken).isEqualTo(FetcherAction.GO_ON);
        assertThat(partition.highWatermark()).isEqualTo(1);
    }

    @Test
    void aDamagedBatchIsNotTakenNorIsAnythingBeforeIt() {
        Partition partition = follower(Map.of());
        ByteBuffer sound = records(1, "a").buffer();
        ByteBuffer damaged = ByteBuffer.allocate(200).put(sound);
        damaged.put(records(1, 1, "b").buffer()).flip();
        damaged.put(damaged.limit() - 1, (byte) 99);

        FetcherAction refused =
                bring(partition, MemoryRecords.readableRecords(damaged), 2, 0).result();

        assertThat(refused).isEqualTo(FetcherAction.BACK_OFF);
        assertThat(partition.logEndOffset()).isZero();
        assertThat(partition.highWatermark()).isZero();
        assertThat(bring(partition, records(1, "a"), 1, 0).result()).isEqualTo(FetcherAction.GO_ON);
    }

    @Test
    void anAnswerToAnOlderQuestionChangesNothing() {
        Partition partition = follower(Map.of());
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());
        bring(partition, records(1, "a"), 0, 0);

        Future<FetcherAction> outcome =
                partition.followerSide().onAnswer(asked, new LeaderAnswer(null, 1, 0, null), records(1, "x"));

        assertThat(outcome.result()).isEqualTo(FetcherAction.IGNORED);
        assertThat(partition.logEndOffset()).isEqualTo(1);
        assertThat(partition.highWatermark()).isZero();
    }

    @Test
    void whoLeadsOrHasNoLeaderHasNothingToAsk() {
        Partition partition = room.alone();

        assertThat(partition.followerSide().next()).isNull();
        partition.follow(-1, 1, 1);
        assertThat(partition.followerSide().next()).isNull();
    }

    @Test
    void howFarItWasBehindOneLeaderSaysNothingOfTheNext() {
        Partition partition = follower(Map.of());
        bring(partition, records(1, "a"), 5, 0);
        assertThat(partition.stateUnlessHung().fetcherLag()).isEqualTo(4);

        partition.follow(3, 2, 2);
        partition.followerSide().onNewLeaderEpoch().await();

        assertThat(partition.stateUnlessHung().fetcherLag()).isEqualTo(-1);
    }

    @Test
    void aWorkerRollsAndNeedsTheResponseNoLonger() {
        Partition partition = follower(Map.of("internal.segment.bytes", "100"));
        bring(partition, records(1, "a"), 0, 0);
        CompletableFuture<Void> go = new CompletableFuture<>();
        room.disk.submit(Lane.APPEND, room.disk(), go::join);
        MemoryRecords response = records(1, 1, "b");

        Future<FetcherAction> outcome = partition
                .followerSide()
                .onAnswer(
                        Objects.requireNonNull(partition.followerSide().next()),
                        new LeaderAnswer(null, 2, 0, null),
                        response);
        int segmentsMeanwhile = partition.log().segmentCount();
        Arrays.fill(response.buffer().array(), (byte) 0);
        go.complete(null);

        assertThat(segmentsMeanwhile).isOne();
        assertThat(outcome.await()).isEqualTo(FetcherAction.GO_ON);
        partition.lead(
                new Leadership(2, 2, List.of(PartitionRoom.NODE), List.of(PartitionRoom.NODE), List.of(), List.of()));
        assertThat(room.read(partition, 1)).containsExactly("b");
    }

    @Test
    void aResponseMayFillSeveralSegments() {
        Partition partition = follower(Map.of("internal.segment.bytes", "100"));
        ByteBuffer both = ByteBuffer.allocate(200)
                .put(records(1, "a").buffer())
                .put(records(1, 1, "b").buffer());

        assertThat(bring(partition, MemoryRecords.readableRecords(both.flip()), 2, 0)
                        .result())
                .isEqualTo(FetcherAction.GO_ON);

        assertThat(partition.log().segmentCount()).isEqualTo(2);
        assertThat(partition.highWatermark()).isEqualTo(2);
    }

    private Partition follower(Map<String, String> settings) {
        Partition partition = room.partition(0, settings);
        partition.follow(LEADER, 1, 1);
        return partition;
    }

    private static Future<FetcherAction> bring(
            Partition partition, MemoryRecords records, long highWatermark, long logStartOffset) {
        FetchPosition asked = Objects.requireNonNull(partition.followerSide().next());
        Future<FetcherAction> outcome = partition
                .followerSide()
                .onAnswer(asked, new LeaderAnswer(null, highWatermark, logStartOffset, null), records);
        outcome.await();
        return outcome;
    }

    private static MemoryRecords records(int epoch, String... values) {
        return records(0, epoch, values);
    }

    private static MemoryRecords records(long offset, int epoch, String... values) {
        return copy(MemoryRecords.withRecords(offset, Compression.NONE, epoch, simple(values)));
    }

    private static MemoryRecords oldRecords(String value) {
        return oldRecords(0, value);
    }

    /** From a time without leader epochs. */
    private static MemoryRecords oldRecords(long offset, String value) {
        return copy(MemoryRecords.withRecords(
                offset, Compression.NONE, RecordBatch.NO_PARTITION_LEADER_EPOCH, simple(value)));
    }

    private static SimpleRecord[] simple(String... values) {
        return Arrays.stream(values)
                .map(value -> new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
    }

    private static MemoryRecords copy(MemoryRecords made) {
        ByteBuffer copy =
                ByteBuffer.allocate(made.sizeInBytes()).put(made.buffer()).flip();
        return MemoryRecords.readableRecords(copy);
    }
}
