package io.highwater.wire.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Lets the socket read directly into the buffer of a large frame while that is being received, and into ordinary
 * buffers otherwise. Set it on the channel before its first read, and only where the decoder sees the socket's bytes as
 * they are: not behind TLS.
 */
@SuppressWarnings("deprecation") // deprecated by Netty without a replacement
public final class FrameReceiveAllocator implements RecvByteBufAllocator {
    private final RecvByteBufAllocator ordinary;
    private final FrameDecoder decoder;

    /** An allocator for the channel that this decoder is on. */
    public FrameReceiveAllocator(FrameDecoder decoder) {
        this(decoder, ordinaryBuffers());
    }

    /** The same, with this source of ordinary buffers. */
    public FrameReceiveAllocator(FrameDecoder decoder, RecvByteBufAllocator ordinary) {
        this.decoder = decoder;
        this.ordinary = ordinary;
    }

    /** They grow with the traffic. Netty's own shrink to 64 bytes, so that even a small frame may need two reads. */
    public static AdaptiveRecvByteBufAllocator ordinaryBuffers() {
        return new AdaptiveRecvByteBufAllocator(2 << 10, 2 << 10, 64 << 10);
    }

    @Override
    public Handle newHandle() {
        return new FillingHandle((ExtendedHandle) ordinary.newHandle());
    }

    private final class FillingHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle ordinaryHandle;

        FillingHandle(ExtendedHandle ordinaryHandle) {
            super(ordinaryHandle);
            this.ordinaryHandle = ordinaryHandle;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            ByteBuf target = decoder.nextFillTarget();
            return target != null ? target : ordinaryHandle.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return ordinaryHandle.continueReading(maybeMoreData);
        }
    }
}
