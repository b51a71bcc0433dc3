package io.highwater.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.time.ManualClock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryRoomTest {
    private final DeliveryRoom room = new DeliveryRoom(1_000 * 3_200, new ManualClock());

    @ParameterizedTest
    @ValueSource(longs = {500, 1_000, 100_000})
    void oneClientLeavesOthersRoomHoweverMuchItHas(long amount) {
        room.add("greedy", amount);
        assertThat(room.leftFor("greedy")).isZero();
        assertThat(room.leftFor("other")).isEqualTo(250);

        room.add("greedy", -amount);
        assertThat(room.leftFor("greedy")).isEqualTo(500);
    }
}
