package io.highwater.broker.net;

import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.scheduling.Clock;
import io.highwater.wire.frame.EncodedResponse;
import io.highwater.wire.frame.LimitException;
import io.highwater.wire.frame.Request;
import io.highwater.wire.frame.ResponseEncoder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCounted;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Writes the responses of one connection, with as few system calls as possible. Hot. Used on the event loop of the
 * connection.
 */
final class ResponseWriter {
    /**
     * The time for writing to the socket is measured for one of this many responses, because it costs an allocation. A
     * power of two.
     */
    private static final int TIMED_ONE_IN = 16;

    /** The heap of one part of a response while it waits: its place in the queue, and its lease on a segment. */
    private static final int PART_BYTES = 256;

    private final Clock clock;
    private final NetworkMetrics metrics;
    private final UnreadResponses unread;
    private final long maxFieldBytes;
    private final Consumer<ChannelHandlerContext> onUnread;

    private int answers;
    private boolean reading;
    private boolean flushScheduled;

    /** The memory of the responses since the last flush. Records are in files, and need none until they are encrypted. */
    private long unflushedBytes;

    /**
     * @param maxFieldBytes of one response
     * @param onUnread called when the socket has not taken all
     */
    ResponseWriter(
            NetworkMetrics metrics,
            UnreadResponses unread,
            long maxFieldBytes,
            Consumer<ChannelHandlerContext> onUnread,
            Clock clock) {
        this.clock = clock;
        this.metrics = metrics;
        this.unread = unread;
        this.maxFieldBytes = maxFieldBytes;
        this.onUnread = onUnread;
    }

    /** The event loop may read more requests now, so the flush can wait. */
    void onRead() {
        reading = true;
    }

    /** The event loop has read all available requests. */
    void onReadComplete(ChannelHandlerContext ctx) {
        reading = false;
        flushNow(ctx);
    }

    /**
     * Writes all responses that can be sent now. That to a write without idempotence is flushed at once, because a pause
     * or crash of this process would otherwise double a batch that no longer counts as unanswered.
     *
     * @throws LimitException if a response is too large
     * @throws IllegalStateException if a response cannot be encoded, by a bug or for lack of memory. The connection must be closed
     *     then, because the client would wait forever
     */
    void writeReady(ChannelHandlerContext ctx, ResponseOrder responses, UnansweredBatches batches) {
        boolean isUrgent = false;
        for (InFlightRequest next = responses.pollReady(); next != null; next = responses.pollReady()) {
            next.end();
            UnansweredBatches.Write write = next.write();
            if (write != null) {
                batches.remove(write);
                isUrgent = true;
            }
            ApiMessage answer = next.answer();
            long sizeBytes = answer == null ? 0 : write(ctx, next, answer);
            boolean hasError = metrics.answered(next, clock.nanos(), sizeBytes);
            if (hasError || next.throttleNanos() > 0) {
                next.countRefusal(hasError);
            }
            RequestLog.onAnswered(next, sizeBytes);
        }
        boolean isFlushDue = reading || flushScheduled;
        if (isUrgent || (!isFlushDue && responses.size() == 0)) {
            flushNow(ctx);
        } else if (!isFlushDue) {
            // Flush later, so that several responses need only one system call.
            flushScheduled = true;
            ctx.executor().execute(() -> flush(ctx));
        }
    }

    private long write(ChannelHandlerContext ctx, InFlightRequest inFlight, ApiMessage answer) {
        Request request = inFlight.request();
        RequestHeaderData header = request.header();
        EncodedResponse encoded;
        try {
            encoded = ResponseEncoder.encode(
                    ctx.alloc(),
                    header.correlationId(),
                    request.answerHeaderVersion(),
                    answer,
                    request.answerVersion(),
                    maxFieldBytes);
        } catch (LimitException e) {
            throw new LimitException(request.describe() + " failed: " + e.getMessage());
        } catch (RuntimeException | OutOfMemoryError e) { // the JVM does not stop for a lack of direct memory
            throw new IllegalStateException("the response to " + request.describe() + " cannot be encoded", e);
        }
        int last = encoded.parts().size() - 1;
        unflushedBytes +=
                encoded.fieldBytes() + (long) PART_BYTES * encoded.parts().size();
        EncryptionWindow window = ctx.pipeline().get(EncryptionWindow.class);
        if (window != null) {
            int portionBytes = unread.portionBytes();
            window.setPortionBytes(portionBytes);
            unflushedBytes += Math.min(encoded.sizeBytes(), portionBytes);
        }
        for (int i = 0; i <= last; i++) {
            ReferenceCounted part = encoded.parts().get(i);
            unread.records.add(part);
            boolean timed = i == last && (answers++ & (TIMED_ONE_IN - 1)) == 0;
            ChannelFuture unused = ctx.write(part, timed ? timing(ctx, metrics.sendTime(inFlight)) : ctx.voidPromise());
        }
        return encoded.sizeBytes();
    }

    /** What the socket has not taken counts as a whole until its last byte is sent, because its buffer stays. */
    private void flushNow(ChannelHandlerContext ctx) {
        long sizeBytes = unflushedBytes;
        unflushedBytes = 0;
        ctx.flush();
        unread.records.forgetSent();
        ChannelOutboundBuffer unsent = ctx.channel().unsafe().outboundBuffer();
        if (sizeBytes > 0 && unsent != null && unsent.totalPendingWriteBytes() > 0) {
            unread.add(sizeBytes);
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> unread.release(sizeBytes));
            onUnread.accept(ctx);
        }
    }

    /** Must not refer to the request or its response, which no longer count as memory. */
    private ChannelPromise timing(ChannelHandlerContext ctx, LongConsumer sendTime) {
        long writtenNanos = clock.nanos();
        return ctx.newPromise().addListener(taken -> {
            if (taken.isSuccess()) {
                sendTime.accept(clock.nanos() - writtenNanos);
            } else {
                // As a void promise does: from the head of the pipeline, so that the connection receives it.
                ctx.pipeline().fireExceptionCaught(taken.cause());
            }
        });
    }

    private void flush(ChannelHandlerContext ctx) {
        flushScheduled = false;
        flushNow(ctx);
    }
}
