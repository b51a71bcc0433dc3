package io.highwater.broker.net;

import io.highwater.wire.frame.FrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's close_notify from the TLS handler until the requests before it are answered. In TLS 1.3 it ends only
 * the client's output, but Netty's native engine then encrypts no more responses. The rest of a response that
 * still waits in the {@link EncryptionWindow} is lost all the same; those to writes are small.
 *
 * <p>The alert is encrypted, so it is recognized by its size, as the last record of a read. A record of that size that
 * continues a request is passed on at once. Used on the event loop of the connection. Hot.
 */
final class HeldCloseNotify extends ChannelInboundHandlerAdapter {
    private static final int HEADER_BYTES = 5;

    /** The type and version that all encrypted records of TLS 1.3 have. */
    private static final int HEADER_START = 0x170303;

    /** Two bytes of the alert, its type, and the cipher's tag. The JDK adds 16 bytes of padding. */
    private static final int[] ALERT_BYTES = {19, 35};

    private final FrameDecoder decoder;
    private final BooleanSupplier hasAnsweredAll;
    private @Nullable ChannelHandlerContext context;

    /** A copy, so that it needs no release. */
    private @Nullable ByteBuf held;

    HeldCloseNotify(FrameDecoder decoder, BooleanSupplier hasAnsweredAll) {
        this.decoder = decoder;
        this.hasAnsweredAll = hasAnsweredAll;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        passOn(ctx);
        ByteBuf bytes = (ByteBuf) message;
        int start = startOfAlert(bytes);
        if (start < 0) {
            ctx.fireChannelRead(bytes);
            return;
        }
        held = Unpooled.buffer(bytes.writerIndex() - start).writeBytes(bytes, start, bytes.writerIndex() - start);
        ctx.fireChannelRead(bytes.writerIndex(start));
        if (decoder.isInsideFrame()) {
            passOn(ctx);
        }
    }

    /** Requests have been read or answered. Later, because this may be the middle of the TLS handler's work. */
    void onProgress() {
        ChannelHandlerContext ctx = context;
        if (held != null && ctx != null) {
            ctx.executor().execute(() -> {
                if ((decoder.isInsideFrame() || hasAnsweredAll.getAsBoolean()) && passOn(ctx)) {
                    ctx.fireChannelReadComplete();
                }
            });
        }
    }

    private boolean passOn(ChannelHandlerContext ctx) {
        ByteBuf record = held;
        held = null;
        if (record != null) {
            ctx.fireChannelRead(record);
        }
        return record != null;
    }

    /** Negative if the bytes end otherwise. */
    private static int startOfAlert(ByteBuf bytes) {
        for (int size : ALERT_BYTES) {
            int start = bytes.writerIndex() - size - HEADER_BYTES;
            if (start >= bytes.readerIndex()
                    && bytes.getUnsignedMedium(start) == HEADER_START
                    && bytes.getUnsignedShort(start + 3) == size) {
                return start;
            }
        }
        return -1;
    }
}
