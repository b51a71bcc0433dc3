package io.highwater.broker.net;

import io.highwater.wire.frame.FrameDecoder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.concurrent.TimeUnit;

/**
 * Lets the event loop sleep until much of a large request has arrived ({@code SO_RCVLOWAT}). Otherwise it would wake up
 * for each packet or TLS record. Needs epoll. Used on the event loop of the connection. Hot.
 */
final class ReceiveThreshold extends ChannelInboundHandlerAdapter {
    /** Level and number on Linux for x86-64 and ARM. */
    private static final ChannelOption<Integer> SO_RCVLOWAT = new IntegerUnixChannelOption("SO_RCVLOWAT", 1, 18);

    private static final int MAX_BYTES = 256 << 10;

    /** After this time all that has arrived is read, so that {@link TimeoutChecks} see the progress of a slow client. */
    private static final long MAX_WAIT_MS = 50;

    /** TLS may have read so much of a record that it cannot decrypt yet. */
    private static final int MAX_TLS_RECORD_BYTES = 19 << 10;

    private final FrameDecoder decoder;
    private final int hiddenBytes;
    private int thresholdBytes = 1;
    private boolean hasTimer;

    ReceiveThreshold(FrameDecoder decoder, boolean isEncrypted) {
        this.decoder = decoder;
        this.hiddenBytes = isEncrypted ? MAX_TLS_RECORD_BYTES : 0;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        // Never more than the client is certain to send.
        set(ctx, Math.max(1, Math.min(MAX_BYTES, decoder.missingBytes() - hiddenBytes)));
        if (thresholdBytes > 1 && !hasTimer) {
            hasTimer = true;
            var unused = ctx.executor().schedule(() -> endWait(ctx), MAX_WAIT_MS, TimeUnit.MILLISECONDS);
        }
        ctx.fireChannelReadComplete();
    }

    private void endWait(ChannelHandlerContext ctx) {
        hasTimer = false;
        set(ctx, 1);
    }

    private void set(ChannelHandlerContext ctx, int bytes) {
        if (bytes != thresholdBytes && ctx.channel().isActive()) {
            thresholdBytes = bytes;
            ctx.channel().config().setOption(SO_RCVLOWAT, bytes);
        }
    }
}
