package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeldSegmentsTest {
    private static final int OWN_FILES = 800;

    private final HeldSegments held = new HeldSegments(OWN_FILES);

    @Test
    void eachResponseLeavesHalfOfTheRoomToTheNext() {
        assertThat(IntStream.range(0, 3).map(response -> takeUpTo(OWN_FILES))).containsExactly(350, 175, 88);
        assertThat(held.areShort()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, OWN_FILES})
    void howeverManyResponsesWaitAppendsKeepFiles(int partitions) {
        int all = IntStream.range(0, 2 * OWN_FILES)
                .map(response -> takeUpTo(partitions))
                .sum();

        assertThat(all).isEqualTo(700);
        assertThat(held.areShort()).isTrue();
        held.release(1);
        assertThat(takeUpTo(partitions)).isOne();
    }

    @Test
    void aFollowerIsNeverRefused() {
        IntStream.range(0, OWN_FILES).forEach(response -> takeUpTo(1));

        assertThat(held.take(1, LogSlice.ALWAYS)).isTrue();
    }

    private int takeUpTo(int partitions) {
        int taken = 0;
        while (taken < partitions && held.take(1, taken)) {
            taken++;
        }
        return taken;
    }
}
