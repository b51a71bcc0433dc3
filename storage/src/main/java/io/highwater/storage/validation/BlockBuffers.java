package io.highwater.storage.validation;

import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * The buffers in which one thread decompresses. A producer of LZ4 chooses their size, up to 4 MiB, so the thread keeps
 * only small ones, and the JVM a few large ones.
 */
final class BlockBuffers extends BufferSupplier {
    static final int MAX_OWN_BYTES = 256 << 10;
    static final int MAX_SHARED = 2;

    private static final BlockingQueue<ByteBuffer> SHARED = new ArrayBlockingQueue<>(MAX_SHARED);

    private final BufferSupplier own = BufferSupplier.create();

    @Override
    public ByteBuffer get(int capacity) {
        if (capacity <= MAX_OWN_BYTES) {
            return own.get(capacity);
        }
        ByteBuffer used = SHARED.poll();
        return used != null && used.capacity() == capacity ? used.clear() : ByteBuffer.allocate(capacity);
    }

    @Override
    public void release(ByteBuffer buffer) {
        if (buffer.capacity() <= MAX_OWN_BYTES) {
            own.release(buffer);
        } else {
            boolean unused = SHARED.offer(buffer);
        }
    }

    @Override
    public void close() {
        own.close();
    }
}
