package io.highwater.coordination.delivery;

import static io.highwater.coordination.delivery.AcknowledgeType.ACCEPT;
import static io.highwater.coordination.delivery.AcknowledgeType.GAP;
import static io.highwater.coordination.delivery.AcknowledgeType.REJECT;
import static io.highwater.coordination.delivery.AcknowledgeType.RELEASE;
import static io.highwater.coordination.delivery.AcknowledgeType.RENEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.coordination.delivery.ListedBatches.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class InFlightRecordsTest {
    private static final int LOCK_MS = 30_000;

    private final List<Batch> log = new ArrayList<>();
    private DeliveryLimits limits = new DeliveryLimits(5, 100, LOCK_MS, true, false);
    private InFlightRecords records = new InFlightRecords(0, List.of(), limits);
    private long room = Long.MAX_VALUE;
    private long nowMs;

    @Test
    void twoMembersGetDifferentRecords() {
        append(0, 4);
        append(5, 9);

        assertThat(fetch("a", 5)).isEqualTo("0-4 x1");
        assertThat(fetch("b", 5)).isEqualTo("5-9 x1");
        assertThat(fetch("a", 5)).isEmpty();
    }

    @Test
    void theLagLeavesOutFinishedAndDeletedRecords() {
        records = new InFlightRecords(1, List.of(new StateBatch(2, 3, RecordState.ACKNOWLEDGED, 1)), limits);

        assertThat(IntStream.rangeClosed(0, 6).mapToObj(logStart -> records.unfinishedCount(logStart, 6)))
                .containsExactly(3L, 3L, 2L, 2L, 2L, 1L, 0L);
    }

    @Test
    void aBatchIsFinishedUnlessTheLimitIsStrict() {
        append(0, 9);
        append(10, 19);

        assertThat(fetch("a", 3)).isEqualTo("0-9 x1");
        assertThat(fetch(new AcquireRequest("b", 3, 500, false))).isEqualTo("10-12 x1");
        assertThat(fetch("c", 3)).isEqualTo("13-19 x1");
    }

    @Test
    void acquiredOffsetsAreListedInPiecesOfAboutTheBatchSize() {
        IntStream.range(0, 5).forEach(i -> append(2L * i, 2L * i + 1));

        assertThat(fetch(new AcquireRequest("a", 100, 3, true))).isEqualTo("0-3 x1, 4-7 x1, 8-9 x1");
    }

    /** As Kafka 4.4.0 delivers them. */
    @Test
    void recordsThatKeepComingBackAreDeliveredInSmallerPartsAndThenArchived() {
        append(0, 4);
        List<String> deliveries = new ArrayList<>();

        for (String next = fetch("a", 500); !next.isEmpty(); next = fetch("a", 500)) {
            deliveries.add(next);
            records.onMemberLeft("a", limits);
        }

        assertThat(String.join("; ", deliveries))
                .isEqualTo("0-4 x1; 0-4 x2; 0-4 x3; 0-1 x4; 0-0 x5; 1-1 x5; 2-3 x4; 2-2 x5; 3-3 x5; 4-4 x4; 4-4 x5");
        assertThat(records.startOffset()).isEqualTo(5);
    }

    @Test
    void oneUnfinishedRecordStopsNewOnesButNotItsOwnRedelivery() {
        append(0, 99);
        append(100, 199);
        assertThat(fetch("a", 500)).isEqualTo("0-99 x1");

        assertThat(acknowledge("a", 1, 99, ACCEPT)).isNull();
        assertThat(records.nextFetchOffset(limits, room)).isEqualTo(InFlightRecords.NONE);
        assertThat(records.oldest()).isEqualTo(new OldestRecord(0, RecordState.ACQUIRED, 1, "a"));

        assertThat(acknowledge("a", 0, 0, RELEASE)).isNull();
        assertThat(fetch("b", 500)).isEqualTo("0-0 x2");
        assertThat(acknowledge("b", 0, 0, ACCEPT)).isNull();
        assertThat(fetch("b", 500)).isEqualTo("100-199 x1");
    }

    @Test
    void aLockRunsOutUnlessItIsRenewed() {
        append(0, 1);
        fetch("a", 10);
        nowMs += LOCK_MS - 1;
        assertThat(acknowledge("a", 1, 1, RENEW)).isNull();

        assertThat(records.onTick(limits, ++nowMs)).isEqualTo(1);

        assertThat(fetch("b", 10)).isEqualTo("0-0 x2");
        assertThat(acknowledge("a", 0, 0, ACCEPT)).isEqualTo(AcknowledgeRefusal.NOT_HELD);
        assertThat(records.nextDeadlineMs()).hasValue(2L * LOCK_MS - 1);
    }

    @Test
    void acknowledgementsOfAPartitionStandOrFallTogether() {
        append(0, 1);
        append(2, 3);
        fetch("a", 2);
        fetch("b", 2);

        List<Acknowledgement> both = List.of(new Acknowledgement(0, 1, ACCEPT), new Acknowledgement(2, 2, ACCEPT));

        assertThat(records.acknowledge("a", both, limits, nowMs)).isEqualTo(AcknowledgeRefusal.NOT_HELD);
        assertThat(acknowledge("b", 2, 4, ACCEPT)).isEqualTo(AcknowledgeRefusal.NEVER_ACQUIRED);
        assertThat(records.version()).isZero();
        assertThat(acknowledge("a", 0, 1, GAP)).isNull();
        assertThat(acknowledge("b", 0, 1, RELEASE)).as("below the start offset").isNull();
        assertThat(records.startOffset()).isEqualTo(2);
    }

    @Test
    void aGroupCanForbidRenewal() {
        limits = new DeliveryLimits(5, 100, LOCK_MS, false, false);
        append(0, 0);
        fetch("a", 1);

        assertThat(acknowledge("a", 0, 0, RENEW)).isEqualTo(AcknowledgeRefusal.NO_RENEWAL);
    }

    @Test
    void markersAbortedRecordsAndGapsOfAnyLengthAreArchivedWithoutDelivery() {
        long far = 1L << 40;
        log.add(new Batch(0, 9, false));
        append(far, far + 1);
        log.add(new Batch(far + 2, far + 2, false));

        assertThat(fetch("a", 10)).isEqualTo(far + "-" + (far + 1) + " x1");

        assertThat(records.update())
                .extracting(StateUpdate::startOffset, StateUpdate::finishedCount)
                .containsExactly(far, 1);
    }

    @Test
    void retentionArchivesAvailableRecordsAndHeldOnesWhenTheyComeBack() {
        append(0, 4);
        append(50, 54);
        fetch("a", 1);

        records.onLogStartOffset(50);
        assertThat(records.startOffset()).isZero();
        records.onMemberLeft("a", limits);
        records.onLogStartOffset(50);

        assertThat(records.startOffset()).isEqualTo(50);
    }

    @Test
    void aDeadLetterIsWrittenOnlyAfterItsStateIsStored() {
        limits = new DeliveryLimits(2, 100, LOCK_MS, true, true);
        append(0, 1);
        fetch("a", 10);
        acknowledge("a", 0, 0, REJECT);
        acknowledge("a", 1, 1, RELEASE);
        fetch("a", 10);
        acknowledge("a", 1, 1, RELEASE);
        assertThat(records.deadLetters()).isEmpty();

        records.onStored(records.update().version());

        assertThat(records.deadLetters())
                .containsExactly(new DeadLetters(0, 0, 1, true), new DeadLetters(1, 1, 2, false));
        assertThat(records.startOffset()).isZero();
        records.onDeadLettersDone(0, 1);
        assertThat(records.startOffset()).isEqualTo(2);
    }

    @Test
    void aRecordThatIsHeldAgainIsStoredAsItWasReleased() {
        append(0, 0);
        fetch("a", 1);
        acknowledge("a", 0, 0, RELEASE);
        fetch("b", 1);

        assertThat(records.update().batches()).containsExactly(new StateBatch(0, 0, RecordState.AVAILABLE, 1));
    }

    @Test
    void aNewLeaderOffersWhatTheStoredStateLeavesOut() {
        append(0, 19);
        List<StateBatch> stored = List.of(
                new StateBatch(12, 13, RecordState.ACKNOWLEDGED, 1), new StateBatch(16, 16, RecordState.AVAILABLE, 2));

        records = new InFlightRecords(10, stored, limits);

        assertThat(fetch("a", 500)).isEqualTo("10-11 x1, 14-15 x1, 16-16 x3, 17-19 x1");
    }

    @Test
    void aHugeBatchIsDeliveredInParts() {
        append(0, 399_999);

        assertThat(fetch("a", 500)).isEqualTo("0-9999 x1");
        assertThat(fetch("b", 500)).isEmpty();
    }

    @Test
    void withoutRoomOnlyTheOldestRecordsAreDelivered() {
        append(0, 99);
        room = 30;
        assertThat(fetch("a", 500)).isEqualTo("0-29 x1");
        assertThat(records.weight()).isEqualTo(30);

        room = 0;
        assertThat(records.nextFetchOffset(limits, room)).isEqualTo(InFlightRecords.NONE);
        acknowledge("a", 0, 29, RELEASE);
        assertThat(records.weight()).isEqualTo(1);
        assertThat(fetch("a", 500)).isEqualTo("0-15 x2");
    }

    @Test
    void anUpdateHasTheWholeStateWithEqualNeighboursJoined() {
        append(0, 9);
        fetch("a", 10);
        acknowledge("a", 1, 1, ACCEPT);
        records.onStored(records.update().version());
        acknowledge("a", 2, 2, ACCEPT);

        assertThat(records.update().batches()).containsExactly(new StateBatch(1, 2, RecordState.ACKNOWLEDGED, 1));
    }

    private void append(long firstOffset, long lastOffset) {
        log.add(new Batch(firstOffset, lastOffset, true));
    }

    private String fetch(String member, int maxRecords) {
        return fetch(new AcquireRequest(member, maxRecords, 500, true));
    }

    private String fetch(AcquireRequest request) {
        long offset = records.nextFetchOffset(limits, room);
        return records.acquire(request, offset, new ListedBatches(log, offset, 100), limits, room, nowMs).stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + " x" + range.deliveryCount())
                .collect(Collectors.joining(", "));
    }

    private @Nullable AcknowledgeRefusal acknowledge(String member, long first, long last, AcknowledgeType type) {
        return records.acknowledge(member, List.of(new Acknowledgement(first, last, type)), limits, nowMs);
    }
}
