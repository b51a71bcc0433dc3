package io.highwater.broker.observe.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Charges a {@link ClientAccount} with the heap that requests become, before Vert.x sees them: it keeps half a head, and
 * all requests that are sent ahead of their turn, without telling anybody. A connection whose request has no room is
 * closed. The connection's event loop.
 */
final class RequestMeter extends ChannelDuplexHandler {
    /** For the objects of a request and of its response, and the sentence of an error. */
    private static final int REQUEST_BYTES = 2 << 10;

    /** For the objects of one header, one parameter, or one piece of a body. */
    static final int PART_BYTES = 160;

    /** As a whole, as path or query, and decoded, with two bytes for a character. */
    private static final int COPIES_OF_URI = 4;

    /** The method, the version and the ends of lines. */
    private static final int OTHER_BYTES_OF_HEAD = 32;

    private final ClientAccount account;

    /** About so many bytes have arrived and are not part of a message yet. */
    private long undecodedBytes;

    /** The decoder has two buffers for a line. One of them never shrinks, so this only grows. */
    private long decoderBytes;

    private long receivedBytes;
    private boolean isRefused;

    private RequestMeter(ClientAccount account) {
        this.account = account;
    }

    /** @param ofVertx the last handler of the connection */
    static RequestMeter install(ChannelHandlerContext ofVertx, ClientAccount account) {
        ChannelPipeline pipeline = ofVertx.pipeline();
        RequestMeter meter = new RequestMeter(account);
        pipeline.addBefore(ofVertx.name(), null, meter);
        pipeline.addBefore(pipeline.context(HttpRequestDecoder.class).name(), null, meter.new BeforeDecoder());
        ofVertx.channel().closeFuture().addListener(closed -> account.onClosed());
        return meter;
    }

    /** All that has arrived on the connection. */
    long receivedBytes() {
        return receivedBytes;
    }

    private final class BeforeDecoder extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            int arrived = message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
            receivedBytes += arrived;
            undecodedBytes += arrived;
            context.fireChannelRead(message);
            if (!isRefused && !coverDecoder(undecodedBytes)) {
                refuse(context.pipeline().context(RequestMeter.this));
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isRefused && charge(message)) {
            context.fireChannelRead(message);
            return;
        }
        ReferenceCountUtil.release(message);
        if (!isRefused) {
            refuse(context);
        }
    }

    private boolean charge(Object message) {
        if (message instanceof HttpRequest request) {
            String uri = request.uri();
            long parameters = uri.chars().filter(c -> c == '&' || c == ';').count();
            long headerBytes = sizeOf(request.headers());
            decoded(uri.length() + headerBytes + OTHER_BYTES_OF_HEAD);
            return coverDecoder(uri.length())
                    && account.onHead(REQUEST_BYTES
                            + (long) COPIES_OF_URI * uri.length()
                            + 2 * headerBytes
                            + PART_BYTES * (parameters + request.headers().size()));
        }
        if (message instanceof HttpContent piece) {
            long bytes = piece.content().readableBytes();
            decoded(bytes);
            if (piece instanceof LastHttpContent last) {
                HttpHeaders trailers = last.trailingHeaders();
                bytes += sizeOf(trailers) + (long) PART_BYTES * trailers.size();
            }
            return bytes == 0 || account.onBodyPiece(bytes + PART_BYTES);
        }
        return true;
    }

    private static long sizeOf(HttpHeaders headers) {
        long bytes = 0;
        for (Map.Entry<String, String> header : headers) {
            bytes += header.getKey().length() + header.getValue().length() + ": \r\n".length();
        }
        return bytes;
    }

    private void decoded(long bytes) {
        undecodedBytes = Math.max(0, undecodedBytes - bytes);
    }

    private boolean coverDecoder(long lineBytes) {
        long more = 2 * lineBytes - decoderBytes;
        if (more <= 0) {
            return true;
        }
        decoderBytes += more;
        return account.take(more);
    }

    /** Says why, unless that would be taken for the answer to an earlier request. */
    private void refuse(ChannelHandlerContext context) {
        isRefused = true;
        if (!account.isGone() && !account.isAnswering()) {
            FullHttpResponse refusal = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    Unpooled.copiedBuffer(Answers.errorText(account.noRoom()), StandardCharsets.UTF_8));
            refusal.headers()
                    .set("Content-Type", Answers.JSON)
                    .setInt("Content-Length", refusal.content().readableBytes())
                    .set("Connection", "close");
            ChannelFuture unused = context.writeAndFlush(refusal);
        }
        account.close(account.noRoom());
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof LastHttpContent) {
            Runnable release = account.onAnswerEnds();
            context.write(message, promise.unvoid()).addListener(written -> release.run());
        } else {
            ChannelFuture unused = context.write(message, promise);
        }
    }
}
