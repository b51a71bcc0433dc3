package io.highwater.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.coordination.runtime.StateRoom;
import io.highwater.coordination.runtime.StateRoom.Need;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @Test
    void reliefIsDueOnlyAtTheLimitAndNotAtEachTick() {
        LimitWatch watch = new LimitWatch(limit, () -> partitions(100), nowMs -> false);
        watch.onTick(0, 1L << 30);
        assertThat(watch.takeRelief(0)).isFalse();

        watch.onTick(1, 1);

        assertThat(limit.conditions()).singleElement().asString().contains("delete topics");
        assertThat(List.of(watch.takeRelief(1), watch.takeRelief(5_000), watch.takeRelief(5_001)))
                .containsExactly(true, false, true);
    }

    /** The sizes are percents of the limit. */
    @ParameterizedTest
    @CsvSource({
        "40, 50, false, NEW EXTENSION UPKEEP ADMITTED",
        "60, 50, false, EXTENSION UPKEEP ADMITTED",
        "90, 40, false, UPKEEP",
        "70, 60, false, ''",
        "200, 4, false, NEW EXTENSION UPKEEP ADMITTED",
        "0, 4, true, UPKEEP",
        "0, 60, true, ''"
    })
    void aFullerBrokerAdmitsOnlyGreaterNeeds(int partitions, int groups, boolean isHeapFull, String admitted) {
        StateRoom room = limit.include(StateKind.GROUPS, () -> groups * MAX_BYTES / 100);
        limit.update(partitions(partitions), MAX_BYTES, isHeapFull);

        assertThat(Stream.of(Need.values())
                        .filter(need -> hasRoom(room, 1, need))
                        .map(Need::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(admitted);
    }

    @Test
    void whatCoordinatorsAddCountsFromItsReservationOn() {
        AtomicLong stored = new AtomicLong();
        StateRoom room = limit.include(StateKind.GROUPS, stored::get);
        limit.update(StateCounts.NONE, MAX_BYTES, false);

        StateRoom.Reservation reservation = room.reserve(MAX_BYTES, Need.NEW);
        assertThat(hasRoom(room, MAX_BYTES, Need.EXTENSION)).isFalse();
        assertThat(hasRoom(room, MAX_BYTES, Need.ADMITTED)).isTrue();
        reservation.release();
        assertThat(limit.isFullNow(StateKind.GROUPS)).isFalse();

        stored.set(MAX_BYTES);
        assertThat(limit.isFullNow(StateKind.GROUPS)).isTrue();
    }

    @Test
    void oneGroupCannotFillTheBroker() {
        limit.update(StateCounts.NONE, 100 << 20, false);

        limit.reserveForGroup(1, Need.UPKEEP, (50 << 20) - 1).release();

        assertThatThrownBy(() -> limit.reserveForGroup(1, Need.UPKEEP, 50 << 20))
                .hasMessageContainingAll("highwater.state.max.bytes", "leaves one group 52428800");
    }

    @Test
    void smallSegmentsAreLimitedOnlyIfTheyFillTheBrokerOrItsHeapIsFull() {
        limit.update(partitions(1_000), MAX_BYTES, false);
        assertThat(limit.maxSmallSegments()).isEqualTo(Long.MAX_VALUE);

        limit.update(new StateCounts(10, 10, 1_000, 0, 0, 0), MAX_BYTES, false);
        assertThat(limit.maxSmallSegments()).isEqualTo(34);

        limit.update(partitions(1), MAX_BYTES, true);
        assertThat(limit.maxSmallSegments()).isOne();
    }

    private static boolean hasRoom(StateRoom room, long bytes, Need need) {
        try {
            room.reserve(bytes, need).release();
            return true;
        } catch (PolicyViolationException e) {
            return false;
        }
    }

    private static StateCounts partitions(int count) {
        return new StateCounts(count, count, count, 0, 0, 0);
    }
}
