package io.highwater.broker.peer;

import io.highwater.broker.metrics.watch.ThreadActivity;
import io.highwater.scheduling.FatalErrors;
import io.highwater.wire.frame.FrameDecoder;
import io.highwater.wire.frame.FrameReceiveAllocator;
import io.highwater.wire.frame.ResponseMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another broker. Responses come in the order of the requests. Records in a response are slices of its
 * frame, and valid only until the handler returns. After a failure all requests fail. Used on its event loop.
 */
public final class PeerConnection extends ChannelInboundHandlerAdapter {
    private final String clientId;
    private final int timeoutMs;
    private final EventLoop loop;
    private final Channel channel;
    private final RefusingBroker refusing;
    private final @Nullable PeerLogin login;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final ResponseMemory memory = new ResponseMemory();
    private int lastCorrelationId;
    private @Nullable IOException failure;
    private @Nullable SilenceWatch silence;
    private boolean hasKeepAlive;

    /** One for all requests. It is not moved for each response: if it ends early, it is set again. */
    private @Nullable ScheduledFuture<?> timer;

    /** Receives the response to one request. */
    public interface Answer {
        /** The response has arrived. */
        void received(ApiMessage body);

        /** There will be no response. */
        void failed(IOException cause);
    }

    /** @param waitMs how long the request allows the other broker to wait */
    private record Pending(
            int correlationId,
            ApiKeys api,
            short version,
            ApiMessage request,
            int waitMs,
            Answer answer,
            long sentAtNanos) {}

    /**
     * What a connection is for, and its limits.
     *
     * @param clientId the name that the other broker sees
     * @param maxAnswerBytes the maximum size of a response; the connection fails if one is larger
     * @param timeoutMs the maximum time for a response
     */
    public record Limits(String clientId, int maxAnswerBytes, int timeoutMs) {}

    /** Uses a newly connected socket, on its event loop. */
    @SuppressWarnings("deprecation") // Netty has no other way to choose the buffer to read into
    PeerConnection(NetSocket socket, PeerHandlers security, Limits limits, RefusingBroker refusing) {
        ChannelHandlerContext vertxHandler = ((NetSocketInternal) socket).channelHandlerContext();
        this.refusing = refusing;
        this.login = security.login();
        this.clientId = limits.clientId();
        this.timeoutMs = limits.timeoutMs();
        this.channel = vertxHandler.channel();
        this.loop = channel.eventLoop();
        FrameDecoder decoder = new FrameDecoder(limits.maxAnswerBytes(), memory);
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
        if (security.tls() == null) {
            channel.config().setRecvByteBufAllocator(new FrameReceiveAllocator(decoder));
        }
        channel.pipeline()
                .addBefore(vertxHandler.name(), "frames", decoder)
                .addBefore(vertxHandler.name(), "peer", this);
        security.addTo(channel.pipeline(), "frames", "peer");
    }

    /**
     * Closes the connection if the other broker stays silent after a response is due: that of a fetch after its maximum
     * wait, any other at once. Call it before the first request.
     *
     * @param onSilence runs while a silence is longer than {@link LinkTimeouts#SILENCE_MS}, even if it is still allowed
     * @param onFlow runs while a large response arrives
     */
    public void closeWhenSilent(LinkTimeouts timeouts, Runnable onSilence, Runnable onFlow) {
        silence = new SilenceWatch(
                timeouts.clock(),
                loop,
                silentMs -> {
                    onSilence.run();
                    if (timeouts.onSilence(silentMs)) {
                        abort(new SocketTimeoutException(
                                "no byte for " + silentMs + " ms although a response was due"));
                    }
                },
                onFlow);
        channel.pipeline().addFirst("silence", silence);
    }

    /** Closes the connection if the link is dead; see {@link KeepAlive}. For one request at a time. */
    void closeWhenDead() {
        if (channel.isOpen()) {
            hasKeepAlive = true;
            KeepAlive.enable(channel);
        }
    }

    /** Sends a request. The handler is called later, never before this method returns. */
    public void send(ApiKeys api, short version, ApiMessage body, Answer answer) {
        assert loop.inEventLoop();
        if (failure != null) {
            IOException cause = failure;
            loop.execute(() -> answer.failed(cause));
            return;
        }
        int correlationId = lastCorrelationId++;
        int waitMs = body instanceof FetchRequestData fetch ? fetch.maxWaitMs() : 0;
        pending.add(new Pending(
                correlationId, api, version, body, waitMs, answer, loop.ticker().nanoTime()));
        if (timer == null) {
            checkTimeoutIn(timeoutMs);
        }
        ByteBuf frame = encode(api, version, correlationId, body);
        if (hasKeepAlive) {
            KeepAlive.beforeRequest(channel, frame.readableBytes());
        }
        var unused = channel.writeAndFlush(frame);
        if (pending.size() == 1) {
            expectNext();
        }
    }

    private void checkTimeoutIn(long delayMs) {
        timer = loop.schedule(this::checkTimeout, delayMs, TimeUnit.MILLISECONDS);
    }

    private void checkTimeout() {
        timer = null;
        Pending oldest = pending.peek();
        if (oldest == null) {
            return;
        }
        long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(loop.ticker().nanoTime() - oldest.sentAtNanos());
        if (leftMs > 0) {
            checkTimeoutIn(leftMs);
        } else {
            fail(new IOException("no response to " + oldest.api().name + " within " + timeoutMs + " ms"));
        }
    }

    /** The other broker begins with a request when it has answered the one before. */
    private void expectNext() {
        if (silence == null) {
            return;
        }
        Pending next = pending.peek();
        if (next == null) {
            silence.expectNothing();
        } else {
            silence.expectIn(next.waitMs());
        }
    }

    private ByteBuf encode(ApiKeys api, short version, int correlationId, ApiMessage body) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion(version)
                .setCorrelationId(correlationId)
                .setClientId(clientId);
        short headerVersion = api.requestHeaderVersion(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        body.addSize(size, cache, version);
        int sizeBytes = size.totalSize();
        ByteBuf frame = channel.alloc().directBuffer(Integer.BYTES + sizeBytes, Integer.BYTES + sizeBytes);
        frame.writeInt(sizeBytes);
        ByteBuffer bytes = frame.nioBuffer(Integer.BYTES, sizeBytes);
        ByteBufferAccessor writable = new ByteBufferAccessor(bytes);
        header.write(writable, cache, headerVersion);
        body.write(writable, cache, version);
        return frame.writerIndex(Integer.BYTES + sizeBytes);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ThreadActivity.begins();
        ByteBuf frame = (ByteBuf) message;
        Pending next = pending.poll();
        try {
            if (next == null) {
                throw new IOException("a response without a request");
            }
            expectNext();
            memory.onArrived(frame);
            ApiMessage response = decode(next, frame);
            refusing.onResponse(next.request(), response);
            next.answer().received(response);
        } catch (RuntimeException | IOException e) {
            if (next != null) {
                pending.addFirst(next);
            }
            fail(e instanceof IOException io ? io : new IOException("an invalid response: " + e, e));
        } finally {
            memory.clear();
            frame.release();
        }
    }

    private static ApiMessage decode(Pending asked, ByteBuf frame) throws IOException {
        ByteBufferAccessor readable = new ByteBufferAccessor(frame.nioBuffer());
        ResponseHeaderData header =
                new ResponseHeaderData(readable, asked.api().responseHeaderVersion(asked.version()));
        if (header.correlationId() != asked.correlationId()) {
            throw new IOException("response " + header.correlationId() + " instead of " + asked.correlationId());
        }
        ApiMessage body = asked.api().messageType.newResponse();
        body.read(readable, asked.version());
        return body;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        Runnable end = () -> fail(new IOException("the connection was closed"));
        if (login == null) {
            end.run();
        } else {
            login.whenJudged(end);
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        FatalErrors.check(cause);
        fail(cause instanceof IOException io ? io : new IOException(cause.getMessage(), cause));
    }

    /** That of the response that arrives, or is being handled. */
    public ResponseMemory memory() {
        return memory;
    }

    /** Whether requests can still be sent. */
    public boolean isOpen() {
        return failure == null;
    }

    /** Closes the connection; waiting requests fail. Idempotent. */
    public void close() {
        fail(new IOException("closed"));
    }

    /** Drops what is not sent yet, so that no old request arrives when the link works again. */
    private void abort(IOException cause) {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            // Past TLS and Vert.x, which would wait until all is written.
            var unused = channel.pipeline().firstContext().close();
        }
        fail(cause);
    }

    private void fail(IOException cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        memory.end();
        if (timer != null) {
            timer.cancel(false);
        }
        if (silence != null) {
            silence.stop();
        }
        var unused = channel.close();
        for (Pending waiting = pending.poll(); waiting != null; waiting = pending.poll()) {
            Answer answer = waiting.answer();
            loop.execute(() -> answer.failed(cause));
        }
    }
}
