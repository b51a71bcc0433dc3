package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.harness.OwnThread;
import io.highwater.scheduling.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class FrameMemoryTest {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int IDLE_CHUNKS = 12;
    private static final int KEPT_BYTES = 64 << 10;
    private static final int BUFFERS_PER_CHUNK = CHUNK_BYTES / KEPT_BYTES;

    /** Two arenas, with chunks of 4 MiB and no caches. Each thread gets the arena with the fewest threads. */
    private final PooledByteBufAllocator netty = new PooledByteBufAllocator(true, 0, 2, 8 << 10, 9, 0, 0, false);

    private final MemoryPool pool = new MemoryBudget(128 << 20, Clock.SYSTEM, tick -> {}).pool(Pool.FRAMES);
    private final NetworkMetrics metrics = new Metrics(1, TestMetrics.USUAL).network();
    private final List<ByteBuf> buffers = new ArrayList<>();

    /** Where an earlier peak has left the small buffer that keeps each chunk of Netty's pool alive. */
    enum Kept {
        NOWHERE,
        AT_THE_START,
        IN_THE_MIDDLE,
        IN_ANOTHER_ARENA
    }

    @AfterEach
    void release() {
        buffers.forEach(ByteBuf::release);
    }

    static Stream<Arguments> sizesAndPeaks() {
        return Stream.of((1 << 20) + 1, (2 << 20) + 1, 3 << 20, CHUNK_BYTES, CHUNK_BYTES + 1)
                .flatMap(bytes -> Stream.of(Kept.values()).map(kept -> Arguments.of(bytes, kept)));
    }

    @ParameterizedTest
    @MethodSource("sizesAndPeaks")
    void largeFramesDoNotMakeNettysPoolGrowWhileMemoryIsShort(int frameBytes, Kept kept) {
        leaveIdleChunks(kept);
        receiveUntil(pool.maxBytes() / 16 + frameBytes, frameBytes);
        long before = netty.metric().usedDirectMemory();

        receiveUntil(pool.maxBytes(), frameBytes);

        assertThat(netty.metric().usedDirectMemory()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"1048577, 3", "2097153, 1", "3145728, 1"})
    void largeFramesUseAllRoomThatAnEarlierPeakHasLeftInNettysPool(int frameBytes, int framesPerChunk) {
        leaveIdleChunks(Kept.AT_THE_START);

        receiveUntil(pool.maxBytes(), frameBytes);

        assertThat(netty.metric().usedDirectMemory()).isEqualTo((long) IDLE_CHUNKS * CHUNK_BYTES);
        assertThat(buffers)
                .filteredOn(frame -> frame.capacity() == frameBytes && frame.alloc() == netty)
                .hasSize(IDLE_CHUNKS * framesPerChunk);
    }

    private void receiveUntil(long usedBytes, int frameBytes) {
        while (pool.usedBytes() + frameBytes <= usedBytes) {
            FrameMemory memory = new FrameMemory(pool, metrics, () -> {});
            assertThat(memory.take(frameBytes, false, NetworkFixture.OWNER, false))
                    .isTrue();
            buffers.add(memory.newBuffer(netty, frameBytes));
        }
    }

    private void leaveIdleChunks(Kept kept) {
        netty.directBuffer(CHUNK_BYTES).release(); // so that this thread has its arena first
        switch (kept) {
            case NOWHERE -> {}
            case AT_THE_START -> keepInEachChunk(0);
            case IN_THE_MIDDLE -> keepInEachChunk(BUFFERS_PER_CHUNK / 2);
            case IN_ANOTHER_ARENA -> OwnThread.run(() -> keepInEachChunk(0)).join();
        }
    }

    private void keepInEachChunk(int position) {
        List<ByteBuf> peak = new ArrayList<>();
        for (int i = 0; i < IDLE_CHUNKS * BUFFERS_PER_CHUNK; i++) {
            (i % BUFFERS_PER_CHUNK == position ? buffers : peak).add(netty.directBuffer(KEPT_BYTES));
        }
        peak.forEach(ByteBuf::release);
    }
}
