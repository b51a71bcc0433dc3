package io.highwater.broker.net;

import io.highwater.wire.frame.FrameDecoder;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/** Lets a connection with TLS end like one without it. Used on the event loop of the connection. */
final class TlsClosing {
    private TlsClosing() {}

    /** Adds handlers on each side of the TLS handler, which must be in the pipeline. */
    static void install(ChannelPipeline pipeline, SslHandler tls, Connection connection) {
        String name = pipeline.context(tls).name();
        FrameDecoder decoder = connection.decoder();
        var closeNotify = new HeldCloseNotify(decoder, connection::hasAnsweredAll);
        connection.onProgress(closeNotify::onProgress);
        pipeline.addBefore(name, "close_notify", closeNotify);
        pipeline.addBefore(name, "closed by client", new ByClient(tls.engine(), decoder));
        pipeline.addAfter(name, "closed by broker", new ByBroker());
    }

    /**
     * Keeps the connection open while decrypted requests wait, because a producer with {@code acks=0} may close right
     * after its last one. The TLS handler would read on to the end of the stream, and would answer the client's
     * close_notify, to which a closed socket replies with a reset.
     */
    private static final class ByClient extends ChannelOutboundHandlerAdapter {
        private final SSLEngine engine;
        private final FrameDecoder decoder;

        ByClient(SSLEngine engine, FrameDecoder decoder) {
            this.engine = engine;
            this.decoder = decoder;
        }

        @Override
        public void read(ChannelHandlerContext ctx) {
            if (!decoder.isWaiting()) {
                ctx.read();
            }
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            if (!decoder.isWaiting() || !engine.isOutboundDone()) {
                ctx.flush();
            }
        }
    }

    /** Tries at most once to send close_notify, as Kafka does. The TLS handler would wait for the client, and log each time. */
    private static final class ByBroker extends ChannelOutboundHandlerAdapter {
        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            ChannelFuture unused = ctx.close(promise);
            ChannelHandlerContext socket = ctx.pipeline().firstContext();
            if (socket != null) {
                unused = socket.close();
            }
        }
    }
}
