package io.highwater.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StateLimitTest {
    private static final long MAX_BYTES = 100 * StateCounts.NEW_PARTITION_BYTES;

    private final StateLimit limit = new StateLimit(1, () -> 0);

    @Test
    void tooManyOfOneKindLeaveRoomForSomeOfTheOthers() {
        limit.update(partitions(100), MAX_BYTES, false);

        assertThat(StateKind.values()).filteredOn(limit::isFull).containsExactly(StateKind.PARTITIONS);
        assertThat(limit.mayExistingGrow()).isTrue();
        assertThat(limit.refuse(StateKind.PARTITIONS)).contains("delete topics, or raise that limit");
    }

    @Test
    void aFullHeapStopsAllGrowth() {
        limit.update(partitions(1), MAX_BYTES, true);

        assertThat(StateKind.values()).allMatch(limit::isFull);
        assertThat(limit.mayExistingGrow()).isFalse();
        assertThat(limit.refuse(StateKind.GROUPS)).contains("new groups", "heap is almost full");
    }

    @Test
    void partitionsCountFromTheirRequestUntilTheirDeletion() {
        limit.update(partitions(50), MAX_BYTES, false);

        assertThat(limit.reservePartitions(30, 50)).isTrue();
        assertThat(limit.reservePartitions(30, 50)).as("requested").isFalse();
        limit.releasePartitions(30);
        assertThat(limit.reservePartitions(30, 80)).as("created").isFalse();
        assertThat(limit.reservePartitions(30, 70)).as("some deleted").isTrue();
    }

    @Test
    void theStateIsCountedOftenOnlyNearTheLimit() {
        AtomicInteger counted = new AtomicInteger();
        LimitWatch watch = new LimitWatch(limit, () -> partitions(counted.incrementAndGet()), nowMs -> false);

        watch.onTick(0, 1L << 30);
        watch.onTick(9_000, 1L << 30);
        assertThat(counted).hasValue(1);

        watch.onTick(9_000, MAX_BYTES);
        watch.onTick(9_000 + LimitWatch.TICK_MS, MAX_BYTES);
        assertThat(counted).hasValue(3);
    }

    private static StateCounts partitions(int count) {
        return new StateCounts(count, count, count, 0, 0, 0, 0);
    }
}
