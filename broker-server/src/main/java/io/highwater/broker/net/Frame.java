package io.highwater.broker.net;

import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one request.
 *
 * @param memory null if they do not count, see {@link FrameMemory}
 */
record Frame(ByteBuf bytes, @Nullable Holding memory) {
    short apiKey() {
        return bytes.getShort(bytes.readerIndex());
    }

    /** Once. Any thread. */
    void release() {
        bytes.release();
        if (memory != null) {
            memory.releaseAll();
        }
    }
}
