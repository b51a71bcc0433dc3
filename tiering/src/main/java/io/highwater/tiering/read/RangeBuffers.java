package io.highwater.tiering.read;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of ranges. Those of about the usual size get direct buffers, which are used again and never freed: the
 * collector has no work with them, and they go to a socket without a copy. The others are in the heap, and so are all
 * while every direct buffer is taken. Any thread.
 */
final class RangeBuffers {
    private static final Logger LOG = LoggerFactory.getLogger(RangeBuffers.class);

    private final int bufferBytes;
    private long maxBuffers;
    private final Deque<ByteBuffer> free = new ArrayDeque<>();
    private int allocated;

    RangeBuffers(int bufferBytes, long maxBytes) {
        this.bufferBytes = bufferBytes;
        this.maxBuffers = maxBytes / bufferBytes;
    }

    /** A buffer with this limit, and any content. */
    ByteBuffer take(int sizeBytes) {
        if (!suitsDirect(sizeBytes)) {
            return ByteBuffer.allocate(sizeBytes);
        }
        boolean mayAllocate;
        synchronized (this) {
            if (!free.isEmpty()) {
                return free.pop().clear().limit(sizeBytes);
            }
            mayAllocate = allocated < maxBuffers;
            allocated += mayAllocate ? 1 : 0;
        }
        try {
            if (mayAllocate) {
                return ByteBuffer.allocateDirect(bufferBytes).limit(sizeBytes);
            }
        } catch (OutOfMemoryError e) {
            onNoDirectMemory(e);
        }
        return ByteBuffer.allocate(sizeBytes);
    }

    /** The most memory that a buffer with this limit has. */
    int capacityFor(int sizeBytes) {
        return suitsDirect(sizeBytes) ? bufferBytes : sizeBytes;
    }

    /** Once for each buffer that was taken, when nobody uses it any more. */
    synchronized void giveBack(ByteBuffer buffer) {
        if (buffer.isDirect()) {
            free.push(buffer);
        }
    }

    private boolean suitsDirect(int sizeBytes) {
        return sizeBytes <= bufferBytes && sizeBytes > bufferBytes / 4;
    }

    private synchronized void onNoDirectMemory(OutOfMemoryError cause) {
        if (maxBuffers > 0) {
            LOG.warn(
                    "Remote reads use the heap from now on, besides the direct memory that they have: {}",
                    cause.getMessage());
        }
        maxBuffers = 0;
    }
}
