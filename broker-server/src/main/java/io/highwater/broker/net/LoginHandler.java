package io.highwater.broker.net;

import static io.highwater.controlplane.access.PluginFailure.reason;

import io.highwater.broker.api.Client;
import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.LoginMetrics;
import io.highwater.broker.metrics.LoginMetrics.Event;
import io.highwater.broker.security.ListenerSecurity;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.broker.security.SaslExchange;
import io.highwater.broker.security.SaslLogins;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.PrincipalPlugin;
import io.highwater.scheduling.Clock;
import io.highwater.wire.frame.FrameDecoder;
import io.highwater.wire.frame.FrameException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who a client is, before its {@link Connection} gets a request: from its certificate, or by a SASL login,
 * which the client has to repeat if its session ends. Used on the event loop of the connection; the logins themselves
 * run on other threads, one step at a time, and nothing is read meanwhile.
 *
 * <p>A failed login is answered late, and then the connection is closed, so that guessing passwords takes time.
 */
final class LoginHandler extends ChannelInboundHandlerAdapter {
    private static final long MIN_REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final List<String> MECHANISMS =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");

    private final ListenerSecurity security;
    private final Connection connection;
    private final Clock clock;
    private final LoginMetrics metrics;
    private final RefusedClientLog failures;
    private final LoginMemory memory;
    private final int maxRequestBytes;
    private final long timeoutMs;

    private @Nullable ChannelHandlerContext context;
    private @Nullable Future<?> timeout;

    /** Used by one login thread at a time, and by the event loop in between. */
    private volatile @Nullable SaslExchange exchange;

    /** In place of the exchange, on listeners without SASL. */
    private volatile @Nullable KafkaPrincipalBuilder builder;

    /** Of the step that runs or waits for memory. */
    private @Nullable Frame stepFrame;

    private boolean isLoggedIn;

    /** Whether a login is being repeated. */
    private boolean isRepeated;

    /** Whether a login thread is busy with a step. */
    private boolean isBusy;

    private boolean hasFailed;
    private long lastRepeatNanos;
    private long sessionEndNanos;

    /** What a login thread has found out in one step. The caller is null until the login is complete. */
    private record Step(ByteBuf answer, @Nullable Caller caller) {}

    LoginHandler(ListenerSecurity security, Connection connection, NetworkContext network, RefusedClientLog failures) {
        this.security = security;
        this.connection = connection;
        this.metrics = network.metrics().logins();
        this.failures = failures;
        this.memory = new LoginMemory(
                network.memory().pool(Pool.LOGINS).open(connection.client().owner()));
        this.clock = network.clock();
        this.maxRequestBytes = network.sockets().maxRequestBytes();
        this.timeoutMs = network.sockets().maxLoginMs();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        connection.mustLogIn();
        ctx.channel().closeFuture().addListener(closed -> {
            memory.cleanUp();
            releaseFrame();
            closePlugins();
        });
        timeout = clock.schedule(
                ctx.executor(),
                () -> fail(RefusalCause.LOGIN_MISSING, "it has not logged in within " + timeoutMs + " ms", false),
                timeoutMs,
                TimeUnit.MILLISECONDS);
        if (ctx.pipeline().get(SslHandler.class) == null) {
            onConnected(null);
        } else {
            connection.hold(true);
        }
    }

    // ---- TLS

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            ctx.fireUserEventTriggered(event);
        } else if (handshake.isSuccess()) {
            onConnected(ctx.pipeline().get(SslHandler.class).engine().getSession());
        } else {
            exceptionCaught(ctx, handshake.cause());
        }
    }

    /** The connection is encrypted, or need not be. */
    private void onConnected(@Nullable SSLSession session) {
        if (security.sasl() != null) {
            expectTokens();
            connection.hold(false);
            return;
        }
        connection.hold(true);
        InetAddress address = connection.client().address().getAddress();
        AuthenticationContext login = session == null
                ? new PlaintextAuthenticationContext(address, listener())
                : new SslAuthenticationContext(session, address, listener());
        onLoginThread(() -> identify(login));
    }

    /** On a login thread. */
    private Step identify(AuthenticationContext login) {
        KafkaPrincipalBuilder own = security.newPrincipalBuilder();
        builder = own;
        return new Step(Unpooled.EMPTY_BUFFER, caller(own.build(login), own));
    }

    /** On a login thread. */
    private Caller caller(KafkaPrincipal principal, KafkaPrincipalSerde serde) {
        Objects.requireNonNull(principal, "principal.builder.class has returned no principal");
        return connection.client().caller().as(principal, PrincipalPlugin.of(serde, principal));
    }

    // ---- SASL

    private void expectTokens() {
        connection.decoder().accept(0, security.maxTokenBytes(), "sasl.server.max.receive.size");
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf frame = (ByteBuf) message;
        if (!isLoggedIn || isRepeated) {
            authenticate(frame, false);
        } else if (isRepetition(frame)) {
            lastRepeatNanos = clock.nanos();
            isRepeated = true;
            // All earlier requests are answered by now, see ResponseOrder.
            authenticate(frame, true);
        } else if (clock.nanos() - sessionEndNanos > 0) {
            connection.onLoginFrame(frame).release();
            metrics.count(listener(), Event.EXPIRED_CONNECTIONS_KILLED);
            connection.countClosing(RefusalCause.LOGIN_EXPIRED, "");
            connection.closeNow(ctx);
        } else {
            ctx.fireChannelRead(frame);
        }
    }

    private boolean isRepetition(ByteBuf frame) {
        return frame.getShort(frame.readerIndex()) == ApiKeys.SASL_HANDSHAKE.id
                && (lastRepeatNanos == 0 || clock.nanos() - lastRepeatNanos >= MIN_REPEAT_NANOS);
    }

    private void authenticate(ByteBuf bytes, boolean isFirstOfRepeated) {
        Frame frame = connection.onLoginFrame(bytes);
        if (stepFrame != null || isBusy || hasFailed || !context().channel().isOpen()) {
            frame.release();
            return;
        }
        stepFrame = frame;
        connection.hold(true);
        // A copy, because the connection may end while a login thread reads it.
        Runnable begin = () -> {
            ByteBuffer token = ByteBuffer.wrap(ByteBufUtil.getBytes(bytes));
            onLoginThread(() -> step(token, isFirstOfRepeated));
        };
        if (memory.onFrame(ByteBufUtil.getBytes(bytes), () -> connection.onLoop(() -> runIfOpen(begin)))) {
            begin.run();
        }
    }

    private void runIfOpen(Runnable task) {
        if (!hasFailed && context().channel().isOpen()) {
            task.run();
        }
    }

    private void releaseFrame() {
        if (stepFrame != null) {
            stepFrame.release();
            stepFrame = null;
        }
    }

    /** On a login thread. */
    private Step step(ByteBuffer token, boolean isFirstOfRepeated) throws IOException {
        SaslExchange current = exchange;
        if (current == null) {
            current = newExchange();
            exchange = current;
        }
        byte[] answer = isFirstOfRepeated ? current.receiveAgain(token) : current.receive(token);
        return new Step(
                Unpooled.wrappedBuffer(answer),
                current.isComplete() ? caller(current.principal(), current.principalSerde()) : null);
    }

    private SaslExchange newExchange() throws UnknownHostException {
        SaslLogins sasl = security.sasl();
        if (sasl == null || !(context().channel().localAddress() instanceof InetSocketAddress local)) {
            throw new IllegalStateException("no SASL on this connection");
        }
        // With a name, the DNS is not asked for one.
        InetAddress named = InetAddress.getByAddress(
                local.getAddress().getHostAddress(), local.getAddress().getAddress());
        Client client = connection.client();
        return sasl.exchange(client.connectionId(), new InetSocketAddress(named, local.getPort()), client.address());
    }

    // ---- results

    private void onLoginThread(Callable<Step> task) {
        isBusy = true;
        try {
            security.logins().execute(() -> {
                Runnable result;
                try {
                    Step step = task.call();
                    result = () -> onStep(step);
                } catch (StackOverflowError e) { // Kafka reads SCRAM messages with regular expressions
                    result = () -> fail(
                            RefusalCause.LOGIN_FAILED,
                            "its login message has too many parts to parse (stack overflow)",
                            false);
                } catch (Exception | Error e) {
                    result = () -> fail(e);
                }
                Runnable onLoop = result;
                context().executor().execute(() -> {
                    isBusy = false;
                    releaseFrame();
                    if (context().channel().isActive()) {
                        onLoop.run();
                    } else {
                        closePlugins();
                    }
                });
            });
        } catch (RejectedExecutionException e) {
            isBusy = false;
            fail(RefusalCause.LOGIN_FAILED, reason(e), false);
        }
    }

    private void onStep(Step step) {
        if (hasFailed) {
            return;
        }
        if (step.answer.isReadable()) {
            ChannelFuture unused = context().writeAndFlush(step.answer);
        }
        if (step.caller != null) {
            onLoggedIn(step.caller);
        }
        connection.hold(false);
    }

    private void onLoggedIn(Caller caller) {
        stopTimeout();
        SaslExchange login = exchange;
        metrics.count(listener(), isRepeated ? Event.SUCCESSFUL_REAUTHENTICATION : Event.SUCCESSFUL_AUTHENTICATION);
        connection.decoder().accept(FrameDecoder.MIN_FRAME_BYTES, maxRequestBytes, "socket.request.max.bytes");
        // A repeated login has the same name, but a plugin may put the token and its rights into the principal.
        connection.loggedIn(connection.client().as(caller));
        memory.onLoggedIn();
        isLoggedIn = true;
        isRepeated = false;
        Long end = login == null ? null : login.sessionEndNanos();
        if (login != null) {
            noteSoftware(login);
        }
        if (end == null) {
            // The session is endless, so there is nothing more to do.
            context().pipeline().remove(this);
        } else {
            sessionEndNanos = end - Clock.SYSTEM.nanos() + clock.nanos(); // Kafka's login uses the system's clock
        }
    }

    private void noteSoftware(SaslExchange login) {
        ClientInformation software = login.software();
        if (!software.equals(ClientInformation.EMPTY)) {
            connection
                    .software()
                    .isCalled(
                            software.softwareName(),
                            software.softwareVersion(),
                            context().channel());
        }
        if (!login.clientCanRepeat()) {
            metrics.count(listener(), Event.SUCCESSFUL_AUTHENTICATION_NO_REAUTH);
        }
    }

    // ---- failures

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        boolean hasDisconnected = cause instanceof SslClosedEngineException
                || (cause instanceof IOException && !(cause instanceof SSLException));
        if ((isLoggedIn && !isRepeated) || hasDisconnected) {
            ctx.fireExceptionCaught(thrown);
        } else if (cause instanceof FrameException invalid) {
            fail(ClientRefusals.causeOf(invalid), String.valueOf(cause.getMessage()), true);
        } else if (cause instanceof NotSslRecordException) {
            fail(RefusalCause.PLAIN_ON_TLS_PORT, "it does not speak TLS, and this listener is encrypted", false);
        } else {
            // The reason can name the owner of a certificate.
            String shown = "TLS handshake failed; see the broker's log";
            fail(RefusalCause.TLS_FAILED, "TLS handshake failed: " + reason(root(cause)), shown, false);
        }
    }

    /** For bad certificates, only the innermost exception tells why. */
    private static Throwable root(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    /** Only the log gets the words of Kafka's login or of a plugin: they may repeat a user, a password or a token. */
    private void fail(Throwable failure) {
        String reason = reason(failure);
        boolean late = failure instanceof AuthenticationException;
        if (failure instanceof UnsupportedSaslMechanismException) {
            String mechanism =
                    MECHANISMS.stream().filter(reason::endsWith).findFirst().orElse("that it asks for");
            fail(Errors.UNSUPPORTED_SASL_MECHANISM, reason, "the mechanism " + mechanism + " is not enabled", late);
        } else if (failure instanceof InvalidRequestException || failure instanceof IllegalSaslStateException) {
            fail(RefusalCause.LOGIN_MISSING, reason, "its request is not the next step of a SASL login", late);
        } else if (failure instanceof AuthenticationException) {
            String shown = isRepeated
                    ? "its repeated login is not valid, or has another user or mechanism"
                    : "Invalid username or password, or a token or ticket that is not accepted";
            fail(RefusalCause.LOGIN_FAILED, reason, shown, late);
        } else {
            fail(RefusalCause.LOGIN_FAILED, reason, "a plugin has failed; see the broker's log", late);
        }
    }

    private void fail(Enum<?> cause, String reason, boolean late) {
        fail(cause, reason, reason, late);
    }

    /** @param late whether to wait before the client gets its answer, if there is one, and before the connection ends */
    private void fail(Enum<?> cause, String reason, String shown, boolean late) {
        ChannelHandlerContext ctx = context();
        if (hasFailed || !ctx.channel().isOpen()) {
            return;
        }
        hasFailed = true;
        stopTimeout();
        connection.hold(true);
        metrics.count(listener(), isRepeated ? Event.FAILED_REAUTHENTICATION : Event.FAILED_AUTHENTICATION);
        connection.countClosing(cause, shown);
        failures.add(connection.client().address().getAddress(), connection, reason);
        if (late) {
            Future<?> unused = clock.schedule(
                    ctx.executor(), () -> answerAndClose(ctx), security.failureDelayMs(), TimeUnit.MILLISECONDS);
        } else {
            connection.closeNow(ctx);
        }
    }

    private void answerAndClose(ChannelHandlerContext ctx) {
        SaslExchange login = exchange;
        byte[] answer = login == null || isBusy ? new byte[0] : login.failure();
        if (answer.length == 0) {
            connection.closeNow(ctx);
        } else {
            ctx.writeAndFlush(Unpooled.wrappedBuffer(answer)).addListener(sent -> connection.closeNow(ctx));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimeout();
        ctx.fireChannelInactive();
    }

    private void stopTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    /** The connection has ended. A step that still runs comes here again. */
    private void closePlugins() {
        Object plugin = exchange != null ? exchange : builder;
        if (!isBusy && plugin instanceof AutoCloseable open) {
            exchange = null;
            builder = null;
            security.closeLater(open);
        }
    }

    private String listener() {
        return connection.client().listener();
    }

    private ChannelHandlerContext context() {
        ChannelHandlerContext ctx = context;
        if (ctx == null) {
            throw new IllegalStateException("used before it was added to a channel");
        }
        return ctx;
    }
}
