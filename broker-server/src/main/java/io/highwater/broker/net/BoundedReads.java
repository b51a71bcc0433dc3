package io.highwater.broker.net;

import io.highwater.broker.limits.memory.HeapBound;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Makes the reads of a connection smaller when the node has many. A connection keeps the buffer of its last read for as long as
 * a request in it waits, and no budget counts that buffer. Hot.
 */
@SuppressWarnings("deprecation") // deprecated by Netty without a replacement
final class BoundedReads implements RecvByteBufAllocator {
    static final int MIN_BYTES = 1 << 10;

    /** For one read of each connection. */
    static final long BYTES_OF_ALL = HeapBound.READS.bytes();

    private final RecvByteBufAllocator unbounded;
    private final IntSupplier connections;
    private final BooleanSupplier isPaused;

    /** @param isPaused whether to refuse a read, see {@link PausedReads} */
    BoundedReads(RecvByteBufAllocator unbounded, IntSupplier connections, BooleanSupplier isPaused) {
        this.unbounded = unbounded;
        this.connections = connections;
        this.isPaused = isPaused;
    }

    @Override
    public Handle newHandle() {
        return new BoundedHandle((ExtendedHandle) unbounded.newHandle());
    }

    private long maxBytes() {
        return Math.max(MIN_BYTES, BYTES_OF_ALL / Math.max(1, connections.getAsInt()));
    }

    private final class BoundedHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle unboundedHandle;

        BoundedHandle(ExtendedHandle unboundedHandle) {
            super(unboundedHandle);
            this.unboundedHandle = unboundedHandle;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            if (isPaused.getAsBoolean()) {
                throw new PausedReads.RefusedReadException();
            }
            return allocator.ioBuffer((int) Math.min(guess(), maxBytes()));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return unboundedHandle.continueReading(maybeMoreData);
        }
    }
}
