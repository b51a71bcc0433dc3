package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.broker.metrics.NetworkMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Gets the memory for the frame that a connection is about to receive: all of it, or nothing until it is its turn. So
 * no two frames wait for each other. Used on the event loop of the connection. Hot.
 */
final class FrameMemory {
    /** A frame of up to this size does not count, so that heartbeats never wait. */
    static final int FREE_BYTES = 4 << 10;

    /** A larger frame can cost twice its size in Netty's pool, so it may grow the pool only while memory is plentiful. */
    private static final int MAX_ALWAYS_POOLED_BYTES = 1 << 20;

    /** Memory is plentiful while frames use under 1/16 of their budget. With 1/4, a small node can run out. */
    private static final int PLENTIFUL_PART = 16;

    /**
     * Its chunks have one page, so each frame gets memory of its own, which is freed with its release. On Java 25 without
     * the launcher's options, Netty's unpooled buffers wait for the collector, and so for their request's response.
     */
    private static final ByteBufAllocator UNSHARED = new PooledByteBufAllocator(true, 0, 1, 8 << 10, 0, 0, 0, false);

    private final NetworkMetrics metrics;
    private final Runnable retry;
    private MemoryPool pool;
    private @Nullable Holding receiving;
    private volatile boolean isWaiting;

    /** @param retry runs on any thread when the frame has got its memory */
    FrameMemory(MemoryPool pool, NetworkMetrics metrics, Runnable retry) {
        this.pool = pool;
        this.metrics = metrics;
        this.retry = retry;
    }

    /**
     * Whether the next frame may be received now. If not, ask again after the retry.
     *
     * @param isWhole then it is in memory already, and waiting would only keep it there
     */
    boolean take(int frameBytes, boolean isWhole, Client.Owner owner, boolean isOfNode) {
        if (receiving == null && counts(frameBytes, isWhole)) {
            Holding holding = pool.open(isOfNode ? MemoryPool.NODES : SizeClass.lineOf(owner, frameBytes));
            receiving = holding;
            isWaiting = true; // before the call, because another thread may grant it at once
            if (holding.takeOrWait(frameBytes, this::onGranted)) {
                isWaiting = false;
            } else {
                metrics.throttledByMemory();
            }
        }
        return !isWaiting;
    }

    /** Later frames count there. */
    void use(MemoryPool other) {
        pool = other;
    }

    MemoryPool pool() {
        return pool;
    }

    private void onGranted() {
        isWaiting = false;
        retry.run();
    }

    /** Whether the next frame has its memory, or waits for it. */
    boolean isAskedFor() {
        return receiving != null;
    }

    boolean isPlentiful() {
        return pool.usedBytes() < pool.maxBytes() / PLENTIFUL_PART;
    }

    /** Whether such a frame takes memory of the pool. */
    static boolean counts(int frameBytes, boolean isWhole) {
        return !isWhole && frameBytes > FREE_BYTES;
    }

    ByteBuf newBuffer(ByteBufAllocator ofChannel, int frameBytes) {
        if (frameBytes <= MAX_ALWAYS_POOLED_BYTES || isPlentiful()) {
            return ofChannel.directBuffer(frameBytes, frameBytes);
        }
        ByteBuf reused = ofChannel instanceof PooledByteBufAllocator netty ? inIdleRoom(netty, frameBytes) : null;
        return reused != null ? reused : UNSHARED.directBuffer(frameBytes, frameBytes);
    }

    /**
     * After a peak, small buffers keep chunks of Netty's pool alive, and no budget counts their idle room. Only trying
     * shows whether this thread's arena has enough of it in one piece. Null if the pool would grow.
     */
    private static @Nullable ByteBuf inIdleRoom(PooledByteBufAllocator netty, int bytes) {
        if (bytes > netty.metric().chunkSize()) {
            return null;
        }
        long before = chunksCreated(netty);
        ByteBuf buffer = netty.directBuffer(bytes, bytes);
        if (chunksCreated(netty) == before) {
            return buffer;
        }
        buffer.release(); // which frees the new chunk
        return null;
    }

    /** Unlike the pool's size, this cannot fall when another thread frees a chunk. */
    private static long chunksCreated(PooledByteBufAllocator netty) {
        return netty.metric().directArenas().stream()
                .mapToLong(PoolArenaMetric::numChunkAllocations)
                .sum();
    }

    /** The frame is complete, and takes its memory along. */
    Frame received(ByteBuf bytes) {
        Frame frame = new Frame(bytes, receiving);
        receiving = null;
        return frame;
    }

    /** The connection has ended. */
    void cleanUp() {
        if (receiving != null) {
            receiving.releaseAll();
        }
    }
}
