package io.highwater.broker.net;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.peer.SendProgress;
import io.highwater.wire.frame.FrameDecoder;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a connection must give up its memory or its segments: if others wait for them, and it has made no
 * progress for a whole interval, or too little for many. Or if it keeps a deleted segment on the disk. Used on the event
 * loop of the connection.
 */
final class StallCheck {
    /** Less of a request in one interval is no progress: a client would time out long before its end. */
    static final int MIN_RECEIVED_BYTES = 16 << 10;

    /** One request or response that takes longer has outlasted the default timeouts of Java's client and librdkafka. */
    static final int MAX_INTERVALS = 12;

    private final FrameDecoder decoder;
    private final UnreadResponses unread;
    private final FrameMemory frames;
    private final MemoryPool responses;
    private long requests;
    private @Nullable Mark before;

    /** Since the last request, or since the connection held nothing. */
    private int intervals;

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
        intervals = before == null ? 0 : intervals;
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
            intervals = 0;
            return null;
        }
        boolean isLate = ++intervals >= MAX_INTERVALS;
        boolean sendsNothing = now.receivedBytes - then.receivedBytes < MIN_RECEIVED_BYTES;
        if (then.isReceiving
                && now.isReceiving
                && (sendsNothing || isLate)
                && frames.pool().isShort()) {
            return (sendsNothing ? "it has stopped sending its request after " : "it is too slow with its request, at ")
                    + now.receivedBytes + " bytes, and " + frames.pool().whyFull();
        }
        boolean readsNothing = now.sent.equals(then.sent) && now.portions == then.portions;
        if (now.sent.unsentBytes() == 0 || !(readsNothing || isLate)) {
            return null;
        }
        String fault = readsNothing ? "it does not read its responses" : "it reads its responses too slowly";
        long segments = unread.records.wantedBack();
        if (segments > 0) {
            return fault + ", which hold " + segments + " of the open segments that other readers need";
        }
        return unread.areLarge() && responses.isShort() ? fault + ", and " + responses.whyFull() : null;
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
