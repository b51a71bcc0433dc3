package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapShrinkingTest {
    private long heapBytes = 128;
    private long pausedMs;
    private long neededBytes = 128;
    private int tick;
    private final List<Integer> collections = new ArrayList<>();

    /** As with G1, one collection does not free all garbage. */
    private final HeapShrinking shrinking = new HeapShrinking(() -> heapBytes, () -> pausedMs, () -> {
        collections.add(tick);
        heapBytes = Math.max(neededBytes, heapBytes / 2);
    });

    @Test
    void aHeapThatHasNotGrownIsLeftAlone() {
        pass(1_000, 0);

        assertThat(collections).isEmpty();
    }

    @Test
    void theHeapShrinksOnlyAfterTheWork() {
        heapBytes = 512;
        pass(10, HeapShrinking.CALM_PAUSES_MS);
        assertThat(collections).isEmpty();

        pass(1_000, HeapShrinking.CALM_PAUSES_MS - 1);

        assertThat(collections).containsExactly(11, 12);
        assertThat(heapBytes).isEqualTo(128);
    }

    @Test
    void aHeapThatIsNeededIsCollectedRarelyButShrinksOnceItIsNot() {
        heapBytes = 512;
        neededBytes = 512;
        pass(400, 0);
        assertThat(collections).containsExactly(2, 4, 8, 16, 32, 64, 128, 256, 384);

        neededBytes = 128;
        pass(HeapShrinking.MAX_INTERVAL_TICKS, 0);

        assertThat(heapBytes).isEqualTo(128);
    }

    private void pass(int ticks, long pausesEachMs) {
        for (int i = 0; i < ticks; i++) {
            tick++;
            pausedMs += pausesEachMs;
            shrinking.onTick();
        }
    }
}
