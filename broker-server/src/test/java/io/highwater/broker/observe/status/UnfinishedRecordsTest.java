package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.coordinator.share.SharePartitionView;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.coordination.delivery.OldestRecord;
import io.highwater.coordination.delivery.RecordState;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member has held the oldest record, and its lock has ended. A look comes every 15 s. */
class UnfinishedRecordsTest {
    private final List<SharePartitionView> views = new ArrayList<>();
    private long nowMs;
    private final UnfinishedRecords records = new UnfinishedRecords(() -> views, () -> nowMs);

    @BeforeEach
    void loseTheLock() {
        look(new OldestRecord(0, RecordState.ACQUIRED, 1, "worker"), true);
        look(available(1), false);
    }

    @Test
    void aRecordThatNobodyFetchesIsIdleAndKeepsItsLastHolder() {
        UnfinishedRecord found = look(available(1), false).get(0);

        assertThat(found.idleMs()).isEqualTo(15_000);
        assertThat(found.memberId()).isEqualTo("worker");
    }

    @Test
    void itIsNotIdleWhileOtherRecordsAreHeld() {
        assertThat(look(available(1), true).get(0).idleMs()).isZero();
        assertThat(look(available(1), false).get(0).idleMs()).isZero();
    }

    @Test
    void aDeliveryBetweenTwoLooksEndsTheIdleTimeAndHasAnUnknownHolder() {
        UnfinishedRecord found = look(available(2), false).get(0);

        assertThat(found.idleMs()).isZero();
        assertThat(found.memberId()).isNull();
    }

    private static OldestRecord available(int deliveries) {
        return new OldestRecord(0, RecordState.AVAILABLE, deliveries, null);
    }

    private List<UnfinishedRecord> look(OldestRecord oldest, boolean isAnyHeld) {
        nowMs += 15_000;
        views.clear();
        views.add(new SharePartitionView("g", new TopicPartition("jobs", 0), 0, 5, 5, false, isAnyHeld, oldest));
        return records.look();
    }
}
