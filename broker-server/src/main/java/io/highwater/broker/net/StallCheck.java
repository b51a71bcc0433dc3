package io.highwater.broker.net;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.peer.SendProgress;
import io.highwater.wire.frame.FrameDecoder;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a connection must give up its memory: if it has made no progress for a whole interval, and others wait
 * for that pool. Or if it keeps a deleted segment on the disk. Used on the event loop of the connection.
 */
final class StallCheck {
    /** Less of a request in one interval is no progress: a client would time out long before its end. */
    static final int MIN_RECEIVED_BYTES = 16 << 10;

    private final FrameDecoder decoder;
    private final UnreadResponses unread;
    private final FrameMemory frames;
    private final MemoryPool responses;
    private long requests;
    private @Nullable Mark before;

    /** @param portions that TLS has sent, whose recycled buffers can look the same */
    private record Mark(long requests, boolean isReceiving, int receivedBytes, SendProgress sent, long portions) {}

    StallCheck(FrameDecoder decoder, FrameMemory frames, UnreadResponses unread, MemoryBudget memory) {
        this.unread = unread;
        this.decoder = decoder;
        this.frames = frames;
        this.responses = memory.pool(Pool.RESPONSES);
    }

    /** A request is complete. Hot. */
    void onRequest() {
        requests++;
    }

    /** Starts an interval. False if one is running, or if the connection holds nothing. */
    boolean start(Channel channel) {
        if (before != null) {
            return false;
        }
        Mark now = mark(channel);
        before = now.isReceiving || now.sent.unsentBytes() > 0 ? now : null;
        return before != null;
    }

    /** Ends the interval. Returns why the connection must be closed, or null. */
    @Nullable
    String end(Channel channel) {
        Mark then = before;
        before = null;
        if (unread.records.areOverdue()) {
            return "it has not read a response whose records have left their log, and keeps their files on the disk";
        }
        Mark now = mark(channel);
        if (then == null || then.requests != now.requests) {
            return null;
        }
        boolean sendsNothing =
                then.isReceiving && now.isReceiving && now.receivedBytes - then.receivedBytes < MIN_RECEIVED_BYTES;
        if (sendsNothing && frames.pool().isShort()) {
            return "it has stopped sending its request after " + now.receivedBytes + " bytes, and "
                    + frames.pool().whyFull();
        }
        boolean readsNothing =
                now.sent.unsentBytes() > 0 && now.sent.equals(then.sent) && now.portions == then.portions;
        return readsNothing && unread.areLarge() && responses.isShort()
                ? "it does not read its responses, and " + responses.whyFull()
                : null;
    }

    private Mark mark(Channel channel) {
        EncryptionWindow window = channel.pipeline().get(EncryptionWindow.class);
        return new Mark(
                requests,
                decoder.receivedBytes() + decoder.missingBytes() > FrameMemory.FREE_BYTES,
                decoder.receivedBytes(),
                SendProgress.of(channel),
                window == null ? 0 : window.portions());
    }
}
