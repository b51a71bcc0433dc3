package io.highwater.broker.peer;

import io.highwater.broker.security.SaslExchange;
import io.highwater.broker.security.SaslLogins;
import io.highwater.scheduling.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.vertx.core.Context;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * Logs this broker in on a connection to another one, and again before the session ends. Requests wait here meanwhile,
 * and a repeated login waits for the responses that are due. Used on the event loop of the connection; the steps of the
 * login run on worker threads, one at a time.
 */
final class PeerLogin extends ChannelDuplexHandler {
    private final SaslLogins logins;
    private final Context context;
    private final Node broker;
    private final PeerErrors errors;
    private final RefusedLogins refused;
    private @Nullable SaslExchange exchange;
    private @Nullable PendingWriteQueue requests;
    private int unanswered;
    private boolean loggingIn = true;

    /** Whether a worker is busy with a step. */
    private boolean isBusy;

    private Runnable afterStep = () -> {};

    private @Nullable Long againNanos;

    /** What a worker has found out in one step. */
    private record Step(
            ByteBuffer toSend, boolean complete, @Nullable Long againNanos) {}

    PeerLogin(SaslLogins logins, Context context, Node broker, PeerErrors errors, RefusedLogins refused) {
        this.refused = refused;
        this.logins = logins;
        this.context = context;
        this.broker = broker;
        this.errors = errors;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        requests = new PendingWriteQueue(ctx);
        Channel channel = ctx.channel();
        run(ctx, () -> {
            SaslExchange begun = logins.exchange(
                    channel.id().asShortText(), named("localhost", channel), named(broker.host(), channel));
            exchange = begun;
            return step(begun, begun.start());
        });
    }

    /** Both ends get a name here, so that the DNS is not asked. Kerberos needs that of the other broker. */
    private static InetSocketAddress named(String name, Channel channel) throws IOException {
        boolean here = name.equals("localhost");
        if (!((here ? channel.localAddress() : channel.remoteAddress()) instanceof InetSocketAddress address)) {
            throw new ClosedChannelException();
        }
        return new InetSocketAddress(
                InetAddress.getByAddress(name, address.getAddress().getAddress()), address.getPort());
    }

    private static Step step(SaslExchange login, byte[] toSend) {
        return new Step(
                ByteBuffer.wrap(toSend), login.isComplete(), login.isComplete() ? login.loginAgainNanos() : null);
    }

    private void run(ChannelHandlerContext ctx, Callable<Step> task) {
        isBusy = true;
        context.executeBlocking(task, false).onComplete(done -> {
            isBusy = false;
            if (done.succeeded() ? done.result().complete : done.cause() instanceof AuthenticationException) {
                refused.onLogin(broker.id(), done.succeeded());
            }
            if (!ctx.channel().isActive()) {
                if (done.failed()) {
                    errors.report(done.cause()); // the close has overtaken the refusal
                }
                closeExchange();
                afterStep.run();
            } else if (done.succeeded()) {
                onStep(ctx, done.result());
            } else {
                ctx.fireExceptionCaught(done.cause());
            }
        });
    }

    /** The connection has closed. Runs the action when it is known whether a refusal came before that. */
    void whenJudged(Runnable action) {
        if (isBusy) {
            afterStep = action;
        } else {
            action.run();
        }
    }

    private void onStep(ChannelHandlerContext ctx, Step step) {
        if (step.toSend.hasRemaining()) {
            var unused = ctx.writeAndFlush(Unpooled.wrappedBuffer(step.toSend));
        }
        if (step.complete) {
            loggingIn = false;
            againNanos = step.againNanos;
            unanswered += waiting().size();
            var unused = waiting().removeAndWriteAll();
            ctx.flush();
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object request, ChannelPromise promise) {
        if (!loggingIn && waiting().isEmpty() && !isDue()) {
            unanswered++;
            var unused = ctx.write(request, promise);
        } else {
            waiting().add(request, promise);
            repeatIfIdle(ctx);
        }
    }

    private boolean isDue() {
        return againNanos != null && Clock.SYSTEM.nanos() - againNanos >= 0;
    }

    private void repeatIfIdle(ChannelHandlerContext ctx) {
        if (!loggingIn && unanswered == 0 && !waiting().isEmpty()) {
            loggingIn = true;
            SaslExchange login = Objects.requireNonNull(exchange);
            run(ctx, () -> step(login, login.startAgain()));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (loggingIn) {
            ByteBuf frame = (ByteBuf) message;
            ByteBuffer token = ByteBuffer.wrap(ByteBufUtil.getBytes(frame));
            frame.release();
            SaslExchange login = Objects.requireNonNull(exchange);
            run(ctx, () -> step(login, login.receive(token)));
        } else {
            unanswered--;
            ctx.fireChannelRead(message);
            repeatIfIdle(ctx);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting().removeAndFailAll(new ClosedChannelException());
        closeExchange();
        ctx.fireChannelInactive();
    }

    private void closeExchange() {
        SaslExchange login = exchange;
        // A step that still runs comes here when it has ended.
        if (login != null && !isBusy) {
            exchange = null;
            var unused = context.executeBlocking(Executors.callable(login::close), false);
        }
    }

    private PendingWriteQueue waiting() {
        return Objects.requireNonNull(requests);
    }
}
