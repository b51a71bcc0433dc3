package io.highwater.broker.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.epoll.EpollHangUps;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Keeps epoll from reading a socket that was reset while its connection does not read. Netty would read it to its end
 * and close it, and the requests that have arrived would be lost. It has no switch for that, so {@link BoundedReads}
 * refuses it the buffer. First in the pipeline; used on the event loop of the connection.
 */
final class PausedReads extends ChannelDuplexHandler {
    /** Ends a read before its system call. Netty leaves the channel open, because this is no {@link IOException}. */
    static final class RefusedReadException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedReadException() {
            super("the connection does not read now", null, false, false);
        }
    }

    private final BooleanSupplier servesNoMore;

    /** @param servesNoMore whether a reset may end the connection at once, because no request would be lost by that */
    PausedReads(BooleanSupplier servesNoMore) {
        this.servesNoMore = servesNoMore;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws IOException {
        if (!(cause instanceof RefusedReadException)) {
            ctx.fireExceptionCaught(cause);
        } else if (servesNoMore.getAsBoolean() && EpollHangUps.takeError(ctx.channel())) {
            ctx.fireExceptionCaught(new IOException("the connection was reset"));
        } else {
            EpollHangUps.repeatEvents(ctx.channel(), false); // or the event loop would spin
        }
    }

    @Override
    public void read(ChannelHandlerContext ctx) throws IOException {
        if (ctx.channel().isActive()) {
            EpollHangUps.repeatEvents(ctx.channel(), true);
        }
        ctx.read();
    }
}
