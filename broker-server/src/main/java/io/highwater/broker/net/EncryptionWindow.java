package io.highwater.broker.net;

import io.highwater.broker.metrics.watch.ThreadActivity;
import io.highwater.wire.frame.LeasedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Passes responses on to TLS in portions, the next one when the socket has taken the last. Otherwise a response of 50 MB
 * would be encrypted as a whole: it would fill the memory if the client reads slowly, and take the event loop for long.
 * Encryption reads mapped records, so those that have left the memory meanwhile are first loaded again by a worker.
 * What waits here counts as unsent. Used on the event loop of the connection.
 */
final class EncryptionWindow extends ChannelDuplexHandler {
    static final int MAX_PORTION_BYTES = 256 << 10;

    /** One record of TLS. */
    static final int MIN_PORTION_BYTES = 16 << 10;

    private @Nullable PendingWriteQueue waiting;
    private boolean isFull;

    /** Whether the next bytes have just been loaded. They are not asked for again, so that each load brings progress. */
    private boolean isReloaded;

    private int portionBytes = MAX_PORTION_BYTES;
    private long portions;

    void setPortionBytes(int bytes) {
        portionBytes = bytes;
    }

    /** How many full ones the socket has taken. */
    long portions() {
        return portions;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        waiting = new PendingWriteQueue(ctx);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object decrypted) {
        ThreadActivity.begins();
        ctx.fireChannelRead(decrypted);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf)) {
            ReferenceCountUtil.release(message);
            throw new IllegalStateException("only bytes in memory can be encrypted, not " + message.getClass());
        }
        queue().add(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (!isFull) {
            passOn(ctx);
        }
    }

    private void passOn(ChannelHandlerContext ctx) {
        try {
            writePortion(ctx);
            ctx.flush();
        } catch (UncheckedIOException truncated) {
            ctx.fireExceptionCaught(truncated.getCause());
        }
    }

    /** Truncated records refuse their reader index. TLS gets only slices of records, so that this happens here. */
    private void writePortion(ChannelHandlerContext ctx) {
        int room = portionBytes;
        while (!isFull && queue().current() instanceof ByteBuf next) {
            int sizeBytes = next.writerIndex() - next.readerIndex();
            CompletionStage<?> reload = isReloaded ? null : LeasedRecords.reload(next, Math.min(sizeBytes, room));
            isReloaded = false;
            if (reload != null) {
                isFull = true;
                var unused = reload.whenCompleteAsync((loaded, failure) -> onReloaded(ctx, failure), ctx.executor());
            } else if (sizeBytes < room) {
                room -= sizeBytes;
                ChannelFuture unused = next.isReadOnly()
                        ? ctx.write(next.retainedSlice(), queue().remove())
                        : queue().removeAndWrite();
            } else {
                isFull = true;
                ctx.write(next.readRetainedSlice(room))
                        .addListener(sent -> ctx.executor().execute(() -> onRoom(ctx)));
                if (!next.isReadable()) {
                    queue().remove().trySuccess();
                }
            }
        }
    }

    private void onReloaded(ChannelHandlerContext ctx, @Nullable Throwable failure) {
        if (failure != null) {
            ctx.fireExceptionCaught(new IOException("the records of a response cannot be read again", failure));
            return;
        }
        isFull = false;
        isReloaded = true;
        passOn(ctx);
    }

    private void onRoom(ChannelHandlerContext ctx) {
        isFull = false;
        portions++;
        passOn(ctx);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        queue().removeAndFailAll(new ClosedChannelException());
        ctx.fireChannelInactive();
    }

    private PendingWriteQueue queue() {
        if (waiting == null) {
            throw new IllegalStateException("used before it was added to a channel");
        }
        return waiting;
    }
}
