package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.broker.metrics.NetworkMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Gets the memory for the frame that a connection is about to receive: all of it, or nothing until it is its turn. So
 * no two frames wait for each other. Used on the event loop of the connection. Hot.
 */
final class FrameMemory {
    /** A frame of up to this size does not count, so that heartbeats never wait. */
    static final int FREE_BYTES = 4 << 10;

    /** Netty's pool can need twice the size of a larger frame, so such a frame goes there only if there is room to spare. */
    private static final int MAX_ALWAYS_POOLED_BYTES = 1 << 20;

    private static final int PLENTIFUL_PART = 16;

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
        if (receiving == null && !isWhole && frameBytes > FREE_BYTES) {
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

    ByteBuf newBuffer(ByteBufAllocator ofChannel, int frameBytes) {
        boolean isPooled = frameBytes <= MAX_ALWAYS_POOLED_BYTES
                || pool.usedBytes() < pool.maxBytes() / PLENTIFUL_PART
                || isHalfIdle(ofChannel);
        return (isPooled ? ofChannel : UnpooledByteBufAllocator.DEFAULT).directBuffer(frameBytes, frameBytes);
    }

    /** After a peak, one small buffer keeps each chunk of Netty's pool alive. No budget counts that memory. */
    private static boolean isHalfIdle(ByteBufAllocator allocator) {
        return allocator instanceof PooledByteBufAllocator pooled
                && pooled.pinnedDirectMemory() < pooled.metric().usedDirectMemory() / 2;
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
