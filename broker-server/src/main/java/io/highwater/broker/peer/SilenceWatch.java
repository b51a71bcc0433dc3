package io.highwater.broker.peer;

import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long no byte has come on a connection although a response is due. It is first in the pipeline, so parts
 * of a response, a handshake or a login count as well.
 *
 * <p>Silence is counted in steps, and a step whose timer is late does not count: this process or its event loop has
 * paused, and must first read what has arrived. Used on the event loop of the connection. Hot.
 */
final class SilenceWatch extends ChannelInboundHandlerAdapter {
    static final int STEP_MS = 250;

    private final Clock clock;
    private final EventLoop loop;
    private final LongConsumer onSilence;
    private final Runnable onFlow;

    /** Of the present response, since the last call of {@link #onFlow}. */
    private long receivedBytes;

    private boolean isExpecting;
    private long silentMs;
    private long stepEndsAtMs;

    /** Not moved for each response: if it ends early, it is set again. */
    private @Nullable Future<?> timer;

    private long timerAtMs;

    /**
     * @param onSilence gets the length of the silence after each step, from {@link LinkTimeouts#SILENCE_MS} on
     * @param onFlow runs while a large response arrives. A small one also passes a link that drops large packets
     */
    SilenceWatch(Clock clock, EventLoop loop, LongConsumer onSilence, Runnable onFlow) {
        this.onFlow = onFlow;
        this.clock = clock;
        this.loop = loop;
        this.onSilence = onSilence;
    }

    /** The next response is due after this time. */
    void expectIn(int waitMs) {
        long nowMs = clock.monotonicMs();
        isExpecting = true;
        receivedBytes = 0;
        silentMs = 0;
        stepEndsAtMs = nowMs + waitMs + STEP_MS;
        if (timer == null || timerAtMs > stepEndsAtMs) {
            setTimer(nowMs);
        }
    }

    /** No request waits for a response. */
    void expectNothing() {
        isExpecting = false;
    }

    /** The connection has ended. */
    void stop() {
        isExpecting = false;
        cancelTimer();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        silentMs = 0;
        stepEndsAtMs = Math.max(stepEndsAtMs, clock.monotonicMs() + STEP_MS);
        receivedBytes += bytes instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        if (receivedBytes >= FollowerLinks.LARGE_BYTES) {
            receivedBytes = 0;
            onFlow.run();
        }
        ctx.fireChannelRead(bytes);
    }

    private void onTimer() {
        timer = null;
        if (!isExpecting) {
            return;
        }
        long nowMs = clock.monotonicMs();
        long lateMs = nowMs - stepEndsAtMs;
        if (lateMs >= 0) {
            stepEndsAtMs = nowMs + STEP_MS;
        }
        setTimer(nowMs);
        if (lateMs >= 0 && lateMs < STEP_MS) {
            silentMs += STEP_MS;
            if (silentMs >= LinkTimeouts.SILENCE_MS) {
                onSilence.accept(silentMs);
            }
        }
    }

    private void setTimer(long nowMs) {
        cancelTimer();
        timerAtMs = stepEndsAtMs;
        timer = clock.schedule(loop, this::onTimer, timerAtMs - nowMs, TimeUnit.MILLISECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
