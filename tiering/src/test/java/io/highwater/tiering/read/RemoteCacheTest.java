package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RemoteCacheTest {
    private static final int MAX_BYTES = 100_000;

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long nowMs;
    private final RemoteCache cache = new RemoteCache(MAX_BYTES, waiting::add, () -> nowMs);

    private record Bytes(long sizeBytes) implements RemoteCache.Value {}

    /** KAFKA-19763, KAFKA-19795 and KAFKA-17184. */
    @Test
    void parallelReadsStayWithinTheLimitAndEachReaderKeepsItsResult() {
        List<CompletableFuture<Bytes>> reads = IntStream.range(0, 100)
                .mapToObj(key -> cache.get(key, Bytes.class, () -> new Bytes(10_000)))
                .toList();
        while (!waiting.isEmpty()) {
            waiting.remove().run();
            assertThat(cache.sizeBytes()).isLessThanOrEqualTo(MAX_BYTES);
        }

        assertThat(reads).allSatisfy(read -> assertThat(read).isCompletedWithValue(new Bytes(10_000)));
        nowMs += RemoteCache.IDLE_MS;
        cache.dropIdle();
        assertThat(cache.sizeBytes()).isZero();
    }

    @Test
    void aValueIsFreedWhenItHasLeftTheCacheAndItsLastLeaseHasEnded() {
        List<String> freed = new ArrayList<>();
        record Named(String name, long sizeBytes, List<String> freed) implements RemoteCache.Value {
            @Override
            public void free() {
                freed.add(name);
            }
        }
        var first = cache.lease(1, Named.class, () -> new Named("leased", 60_000, freed));
        var second = cache.lease(1, Named.class, () -> new Named("not loaded", 0, freed));
        cache.lease(2, Named.class, () -> new Named("cached", 60_000, freed)).release();
        waiting.forEach(Runnable::run);
        first.release();
        first.release();
        assertThat(freed).isEmpty();

        second.release();
        assertThat(freed).containsExactly("leased");

        waiting.clear();
        cache.request(3, 1, 1, () -> true, () -> new Named("dropped while loading", 1, freed));
        nowMs += RemoteCache.IDLE_MS;
        cache.dropIdle();
        waiting.remove().run();
        assertThat(freed).containsExactly("leased", "cached", "dropped while loading");
    }

    @Test
    void awaitedValuesTakeOnlyTheirShareUntilTheyAreTakenOrAbandoned() {
        assertThat(requestHalf(1)).isTrue();
        waiting.remove().run();
        var lease = cache.lease(1, Bytes.class, () -> new Bytes(0));
        lease.onTaken(true);
        assertThat(requestHalf(2)).isFalse();

        lease.onTaken(false);
        assertThat(requestHalf(2)).isTrue();
        assertThat(requestHalf(3)).isFalse();

        nowMs += RemoteCache.ABANDONED_MS;
        assertThat(requestHalf(3)).isTrue();
    }

    @Test
    void anAwaitedValueOutlastsNewerOnes() {
        assertThat(requestHalf(0)).isTrue();

        for (int key = 1; key < 10; key++) {
            var unused = cache.get(key, Bytes.class, () -> new Bytes(40_000));
        }
        waiting.forEach(Runnable::run);

        assertThat(IntStream.range(0, 10).filter(cache::has)).containsExactly(0, 9);
    }

    private boolean requestHalf(int key) {
        return cache.request(key, 40_000, 0.5, () -> true, () -> new Bytes(40_000));
    }

    @Test
    void aFailedReadIsRepeatedOnlyAfterAPause() {
        var unused = cache.get(1, Bytes.class, () -> {
            throw new IOException("down");
        });
        waiting.remove().run();

        assertThat(cache.get(1, Bytes.class, () -> new Bytes(1))).isCompletedExceptionally();
        nowMs += RemoteCache.RETRY_MS;
        CompletableFuture<Bytes> again = cache.get(1, Bytes.class, () -> new Bytes(1));
        waiting.remove().run();
        assertThat(again).isCompletedWithValue(new Bytes(1));
    }
}
