package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.time.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameMemoryTest {
    private static final int CHUNK_BYTES = 4 << 20;
    private static final int IDLE_CHUNKS = 12;

    /** One arena, with chunks of 4 MiB and no caches. */
    private final PooledByteBufAllocator netty = new PooledByteBufAllocator(true, 0, 1, 8 << 10, 9, 0, 0, false);

    private final MemoryPool pool = new MemoryBudget(128 << 20, Clock.SYSTEM, tick -> {}).pool(Pool.FRAMES);
    private final NetworkMetrics metrics = new Metrics(1, TestMetrics.USUAL).network();
    private final List<ByteBuf> buffers = new ArrayList<>();

    @AfterEach
    void release() {
        buffers.forEach(ByteBuf::release);
    }

    @ParameterizedTest
    @ValueSource(ints = {(1 << 20) + 1, (2 << 20) + 1, 3 << 20})
    void largeFramesUseWhatAnEarlierPeakHasLeftInNettysPool(int frameBytes) {
        leaveIdleChunks();
        long unpooledBytes = 0;

        while (pool.usedBytes() + frameBytes <= pool.maxBytes()) {
            FrameMemory memory = new FrameMemory(pool, metrics, () -> {});
            assertThat(memory.take(frameBytes, false, NetworkFixture.OWNER, false))
                    .isTrue();
            ByteBuf frame = memory.newBuffer(netty, frameBytes);
            buffers.add(frame);
            unpooledBytes += frame.alloc() == netty ? 0 : frameBytes;
        }

        assertThat(netty.metric().usedDirectMemory()).isEqualTo((long) IDLE_CHUNKS * CHUNK_BYTES);
        assertThat(pool.usedBytes() - unpooledBytes).isGreaterThan(IDLE_CHUNKS * CHUNK_BYTES / 3);
    }

    private void leaveIdleChunks() {
        int keptBytes = 64 << 10;
        List<ByteBuf> peak = new ArrayList<>();
        for (int i = 0; i < IDLE_CHUNKS * CHUNK_BYTES / keptBytes; i++) {
            (i % (CHUNK_BYTES / keptBytes) == 0 ? buffers : peak).add(netty.directBuffer(keptBytes));
        }
        peak.forEach(ByteBuf::release);
    }
}
