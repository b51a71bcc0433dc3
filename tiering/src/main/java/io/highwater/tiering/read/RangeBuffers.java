package io.highwater.tiering.read;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The memory of ranges. Those of about the usual size get direct buffers, which are used again and never freed: the
 * collector has no work with them, and they go to a socket without a copy. The others are in the heap, and so are all
 * while every direct buffer is taken. Any thread.
 */
final class RangeBuffers {
    private final int bufferBytes;
    private final long maxBuffers;
    private final Deque<ByteBuffer> free = new ArrayDeque<>();
    private int allocated;

    RangeBuffers(int bufferBytes, long maxBytes) {
        this.bufferBytes = bufferBytes;
        this.maxBuffers = maxBytes / bufferBytes;
    }

    /** A buffer with this limit, and any content. */
    ByteBuffer take(int sizeBytes) {
        if (sizeBytes > bufferBytes || sizeBytes <= bufferBytes / 4) {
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
        return mayAllocate ? ByteBuffer.allocateDirect(bufferBytes).limit(sizeBytes) : ByteBuffer.allocate(sizeBytes);
    }

    /** Once for each buffer that was taken, when nobody uses it any more. */
    synchronized void giveBack(ByteBuffer buffer) {
        if (buffer.isDirect()) {
            free.push(buffer);
        }
    }
}
