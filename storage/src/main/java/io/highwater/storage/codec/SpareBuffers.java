package io.highwater.storage.codec;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Keeps the buffers of Kafka's decompressing streams for the next stream, for the whole JVM. For a small batch,
 * allocating them costs more than decompressing. Any thread.
 */
public final class SpareBuffers extends BufferSupplier {
    /** The only one. */
    public static final SpareBuffers SHARED = new SpareBuffers();

    /** A producer of LZ4 chooses the size of its blocks, up to 4 MiB. Two of those fit, beside small ones. */
    static final int MAX_BYTES = 9 << 20;

    /** The one that was released last is first. */
    private final Deque<ByteBuffer> spare = new ArrayDeque<>();

    private int spareBytes;

    SpareBuffers() {}

    @Override
    public ByteBuffer get(int capacity) {
        synchronized (this) {
            for (Iterator<ByteBuffer> each = spare.iterator(); each.hasNext(); ) {
                ByteBuffer buffer = each.next();
                if (buffer.capacity() == capacity) {
                    each.remove();
                    spareBytes -= capacity;
                    return buffer;
                }
            }
        }
        return ByteBuffer.allocate(capacity);
    }

    @Override
    public synchronized void release(ByteBuffer buffer) {
        if (buffer.capacity() <= MAX_BYTES) {
            spare.addFirst(buffer.clear());
            spareBytes += buffer.capacity();
            while (spareBytes > MAX_BYTES) {
                spareBytes -= spare.removeLast().capacity();
            }
        }
    }

    @Override
    public void close() {}
}
