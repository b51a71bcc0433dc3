package io.highwater.benchmark.fleet;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;

/**
 * Keeps small responses, and lets all large ones overwrite each other in one buffer. To keep and decode those would
 * cost the clients more than it costs the node to send them. For one thread.
 */
final class ResponseBuffers implements MemoryPool {
    private static final int MAX_KEPT_BYTES = 16 << 10;

    private byte[] shared = new byte[0];

    static boolean isKept(int sizeBytes) {
        return sizeBytes <= MAX_KEPT_BYTES;
    }

    @Override
    public ByteBuffer tryAllocate(int sizeBytes) {
        if (isKept(sizeBytes)) {
            return ByteBuffer.allocate(sizeBytes);
        }
        if (shared.length < sizeBytes) {
            shared = new byte[sizeBytes];
        }
        return ByteBuffer.wrap(shared, 0, sizeBytes).slice();
    }

    @Override
    public void release(ByteBuffer buffer) {}

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
