package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.metrics.watch.ThreadActivity;
import io.highwater.broker.peer.HostResolver;
import io.highwater.broker.security.ListenerSecurity;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientConnection;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.wire.frame.FrameReceiveAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollHangUps;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code listeners}. Accepts connections and distributes them to all event loops. Its router determines
 * which requests are answered, so listeners of brokers and controllers only differ in their router.
 */
public final class Listener {
    /**
     * With more unsent bytes than the upper limit, the broker stops reading from a connection. It continues below the
     * lower one.
     */
    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(64 << 10, 256 << 10);

    /** Of 64 KiB at most: decryption takes time, and other connections of the event loop need a turn. */
    private static final int TLS_READS_PER_TURN = 4;

    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final AtomicInteger FREE_PORT_IDS = new AtomicInteger();
    private static final AtomicLong CONNECTION_NUMBERS = new AtomicLong();

    private final VertxInternal vertx;
    private final ListenerSettings settings;
    private final RequestRouter router;
    private final NetworkContext network;
    private final ListenerSecurity security;
    private final RefusedClientLog failedLogins = new RefusedClientLog("closed connection");
    private final RefusedClientLog refusals = new RefusedClientLog(Connection.LOG, "closed connection");
    private final List<NetServer> servers = new CopyOnWriteArrayList<>();
    private final ConnectionGate gate;
    private final ConnectionQueue.ListenerQueue queue;
    private volatile int port;
    private volatile boolean closed;

    /** The accepting socket; null before the first connection. */
    private volatile @Nullable Channel acceptor;

    /**
     * Does not open the port yet.
     *
     * @param vertx provides the event loops; not closed by this object
     * @param router handles the requests
     * @param security not closed by this object
     */
    public Listener(
            Vertx vertx,
            ListenerSettings settings,
            RequestRouter router,
            NetworkContext network,
            ListenerSecurity security) {
        this.vertx = (VertxInternal) vertx;
        this.settings = settings;
        this.router = router;
        this.network = network;
        this.security = security;
        this.gate = new ConnectionGate(settings.name().value(), network);
        this.queue = network.connections().queue().add(settings.name().value(), this::acceptOrNot);
        network.metrics().logins().add(settings.name().value());
    }

    /**
     * Starts to accept connections. Call this once.
     *
     * @return the port. Fails with an {@link IOException} that names the listener and the reason
     */
    public Future<Integer> start() {
        return start(vertx.nettyEventLoopGroup());
    }

    /** The same with its connections on these event loops. */
    public Future<Integer> start(Iterable<EventExecutor> loops) {
        String host = settings.host().isEmpty() ? ALL_ADDRESSES : settings.host();
        return new HostResolver(vertx)
                .resolve(host)
                .compose(address -> startAt(address, loops))
                .recover(cause -> close().transform(ignored -> Future.failedFuture(explain(cause))));
    }

    private Future<Integer> startAt(String host, Iterable<EventExecutor> loops) {
        // In Vert.x several servers can share a port: by its number, or, for a free port, by the same id.
        SocketAddress address = settings.port() == 0
                ? SocketAddress.sharedRandomPort(FREE_PORT_IDS.incrementAndGet(), host)
                : SocketAddress.inetSocketAddress(settings.port(), host);
        Future<NetServer> started = Future.succeededFuture();
        for (EventExecutor loop : loops) {
            started = started.compose(previous -> startOn((EventLoop) loop, address));
        }
        return started.map(last -> port = last.actualPort());
    }

    private Future<NetServer> startOn(EventLoop loop, SocketAddress address) {
        Context context = vertx.contextBuilder().withEventLoop(loop).build();
        Promise<NetServer> started = Promise.promise();
        context.runOnContext(nothing -> {
            ThreadActivity.isEventLoop(loop, ((SingleThreadEventExecutor) loop)::pendingTasks);
            ClientTimeSlices slices = new ClientTimeSlices(loop);
            NetServer server = vertx.createNetServer(options()).connectHandler(socket -> onConnected(socket, slices));
            server.listen(address).onSuccess(this::onOpened).onComplete(started);
        });
        return started.future();
    }

    private void onOpened(NetServer server) {
        servers.add(server);
        if (closed) {
            // The node has not waited any longer for this start.
            var unused = server.close();
        }
    }

    private NetServerOptions options() {
        SocketSettings sockets = network.sockets();
        NetServerOptions options = new NetServerOptions()
                .setAcceptBacklog(sockets.backlog())
                .setTcpKeepAlive(true)
                .setTcpNoDelay(true);
        if (sockets.sendBufferBytes() > 0) {
            options.setSendBufferSize(sockets.sendBufferBytes());
        }
        if (sockets.receiveBufferBytes() > 0) {
            options.setReceiveBufferSize(sockets.receiveBufferBytes());
        }
        return options;
    }

    private IOException explain(Throwable cause) {
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        message = message.replaceFirst("^bind\\(.*?: ", ""); // epoll names the system call first
        String why = message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1);
        return new IOException("listener " + settings + ": " + why, cause);
    }

    /** Stops accepting and closes all connections. Responses that are not sent yet are lost. */
    public Future<Void> close() {
        closed = true;
        network.connections().queue().remove(queue);
        Future<Void> done = stopAccepting();
        for (NetServer server : servers) {
            done = done.eventually(server::close);
        }
        servers.clear();
        return done;
    }

    /**
     * Closes the accepting socket first. All servers share it, and Vert.x closes it only with the last of them. A
     * client that connected in between would cause a stack trace in the log.
     */
    private Future<Void> stopAccepting() {
        Channel accepting = acceptor;
        if (accepting == null) {
            return Future.succeededFuture();
        }
        Promise<Void> stopped = Promise.promise();
        accepting.close().addListener(done -> stopped.complete());
        return stopped.future();
    }

    /** Like {@link #close}, but resets the connections, as the operating system does when a process dies. */
    public Future<Void> abort() {
        for (Channel channel : gate.registered()) {
            // With a linger time of 0 the socket sends a reset.
            channel.eventLoop().execute(() -> {
                if (channel.isOpen()) {
                    channel.config().setOption(ChannelOption.SO_LINGER, 0);
                    ChannelFuture unused = channel.close();
                }
            });
        }
        return close();
    }

    /** See {@link ConnectionGate#setClosed}. */
    public void turnClientsAway(boolean away) {
        gate.setClosed(away);
    }

    /** See {@link ConnectionGate#disconnectClients}. */
    public void disconnectClients() {
        gate.disconnectClients();
    }

    /** The port; 0 before {@link #start} has succeeded. */
    public int port() {
        return port;
    }

    /** Called on the event loop of the new connection, before anything is read from it. */
    private void onConnected(NetSocket socket, ClientTimeSlices slices) {
        ChannelHandlerContext vertxHandler = ((NetSocketInternal) socket).channelHandlerContext();
        Channel channel = vertxHandler.channel();
        if (closed || !(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            ChannelFuture unused = channel.close();
            return;
        }
        if (vertx.isNativeTransportEnabled()) {
            EpollHangUps.ignore(channel);
        }
        acceptor = channel.parent();
        gate.onConnected(channel);
        new AcceptedConnection(
                        channel,
                        remote,
                        settings.name().value(),
                        network,
                        queue,
                        settings.isEncrypted(),
                        () -> install(channel, vertxHandler.name(), remote, slices))
                .enqueue();
    }

    /** The queue for new connections has become empty, or is no longer. */
    private void acceptOrNot() {
        network.metrics().accepts(settings.name().value(), queue.accepting());
        Channel accepting = acceptor;
        if (accepting != null) {
            accepting.eventLoop().execute(() -> accepting.config().setAutoRead(queue.accepting()));
        }
    }

    /** Completes on the event loop; later only if a plugin makes the TLS engine. */
    private Future<Connection> install(
            Channel channel, String vertxHandler, InetSocketAddress remote, ClientTimeSlices slices) {
        if (!security.hasTlsPlugin()) {
            return Future.succeededFuture(install(channel, vertxHandler, remote, slices, security.tlsHandler(remote)));
        }
        Promise<Connection> installed = Promise.promise();
        var handler = CompletableFuture.completedFuture(remote).thenApplyAsync(security::tlsHandler, security.logins());
        var unused = network.clock()
                .orTimeout(handler, network.sockets().maxLoginMs())
                .whenCompleteAsync(
                        (tls, failure) -> {
                            if (failure != null) {
                                failedLogins.add(
                                        remote.getAddress(), remote, "no TLS engine: " + PluginFailure.reason(failure));
                                network.refusals()
                                        .onClosed(
                                                RefusalCause.TLS_FAILED,
                                                remote.getAddress(),
                                                settings.name().value(),
                                                "no TLS engine; see the broker's log");
                                installed.fail(failure);
                            } else if (channel.isOpen()) {
                                installed.complete(install(channel, vertxHandler, remote, slices, tls));
                            }
                        },
                        channel.eventLoop());
        return installed.future();
    }

    @SuppressWarnings("deprecation") // Netty has no other way to choose the buffer to read into
    private Connection install(
            Channel channel,
            String vertxHandler,
            InetSocketAddress remote,
            ClientTimeSlices slices,
            @Nullable SslHandler tls) {
        Promise<Void> closed = Promise.promise();
        channel.closeFuture()
                .addListener(done ->
                        closed.complete(null, channel.attr(Connection.BROKEN_BY).get()));
        Client client = client(channel, remote, tls, closed.future());
        Connection connection = new Connection(client, router, network, slices, refusals);
        channel.config().setAllocator(PooledByteBufAllocator.DEFAULT).setWriteBufferWaterMark(UNSENT_BYTES);
        ChannelPipeline pipeline = channel.pipeline();
        var reads = new BoundedReads(
                FrameReceiveAllocator.ordinaryBuffers().maxMessagesPerRead(tls == null ? 1 : TLS_READS_PER_TURN),
                network.connections()::open,
                vertx.isNativeTransportEnabled() ? connection.decoder()::isWaiting : () -> false);
        if (tls == null) {
            channel.config().setRecvByteBufAllocator(new FrameReceiveAllocator(connection.decoder(), reads));
        } else {
            channel.config().setRecvByteBufAllocator(reads);
            pipeline.addBefore(vertxHandler, "tls", tls);
            TlsClosing.install(pipeline, tls, connection);
            pipeline.addBefore(vertxHandler, "window", new EncryptionWindow());
        }
        pipeline.addBefore(vertxHandler, "frames", connection.decoder());
        if (vertx.isNativeTransportEnabled()) {
            pipeline.addBefore(vertxHandler, "threshold", new ReceiveThreshold(connection.decoder(), tls != null));
            pipeline.addFirst("paused reads", new PausedReads(connection::mustRespondFirst));
        }
        pipeline.addBefore(vertxHandler, "connection", connection);
        if (!security.isOpen()) {
            pipeline.addBefore("connection", "login", new LoginHandler(security, connection, network, failedLogins));
        }
        return connection;
    }

    private Client client(Channel channel, InetSocketAddress remote, @Nullable SslHandler tls, Future<Void> closed) {
        java.net.SocketAddress local = channel.localAddress();
        String id = (local + "-" + remote + "-" + CONNECTION_NUMBERS.incrementAndGet()).replace("/", "");
        return new Client(
                id,
                new Caller(
                        KafkaPrincipal.ANONYMOUS,
                        remote.getAddress(),
                        settings.name().value(),
                        settings.securityProtocol(),
                        new ClientConnection(
                                id, Optional.of(remote.getPort()), settings.privileged(), ClientSoftware.of(channel)),
                        null),
                settings.privileged(),
                remote,
                network.authorizer(),
                closed,
                advertisedAddress(local, remote, tls));
    }

    private UnaryOperator<Node> advertisedAddress(
            java.net.@Nullable SocketAddress local, InetSocketAddress remote, @Nullable SslHandler tls) {
        return settings.advertisesReachedAddress() && local instanceof InetSocketAddress own
                ? new ReachedAddress(own, remote.getAddress(), ContainerHost.ADDRESS, tls == null ? null : tls.engine())
                : UnaryOperator.identity();
    }
}
