package io.highwater.broker.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeapWatchTest {
    private double live;
    private double garbage;
    private int collections;
    private final HeapWatch watch = new HeapWatch(
            () -> live + garbage,
            () -> {
                garbage = 0;
                collections++;
            },
            0);

    @Test
    void garbageDoesNotFillTheHeap() {
        garbage = 1.1;

        assertThat(watch.isFull(0)).isFalse();
    }

    @Test
    void anAlmostFullHeapIsCollectedOnce() {
        live = 0.9;

        assertThat(LongStream.of(0, 1_000, 1_000_000)).noneMatch(watch::isFull);
        assertThat(collections).isOne();
    }

    @Test
    void aFullHeapIsCollectedEverMoreRarelyUntilItHasRoom() {
        live = 1;
        assertThat(LongStream.range(0, 60)).allMatch(second -> watch.isFull(second * 1_000));
        assertThat(collections).isEqualTo(5);

        live = 0;
        garbage = 1;
        assertThat(watch.isFull(62_000)).isFalse();
    }
}
