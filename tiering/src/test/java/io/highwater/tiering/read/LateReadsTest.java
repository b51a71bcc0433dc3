package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LateReadsTest {
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long nowMs;
    private final RemoteCache cache = new RemoteCache(100_000, waiting::add, () -> nowMs);

    private record Bytes(long sizeBytes) implements RemoteCache.Value {}

    @Test
    void aLateReadGetsNoMoreWaitersButStillCounts() {
        var first = get();
        nowMs += RemoteCache.LATE_MS;
        assertThat(get()).isCompletedExceptionally();

        waiting.remove().run();

        assertThat(first).isCompletedWithValue(new Bytes(1));
        assertThat(get()).isCompletedWithValue(new Bytes(1));
    }

    @Test
    void aReadThatNeverReturnsIsMadeAgain() {
        assertThat(get()).isNotDone();
        waiting.clear();
        nowMs += RemoteCache.LOST_MS;

        var again = get();
        waiting.remove().run();

        assertThat(again).isCompletedWithValue(new Bytes(1));
    }

    private CompletableFuture<Bytes> get() {
        return cache.get(1, Bytes.class, () -> new Bytes(1));
    }
}
