package io.highwater.broker.net;

import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.Client;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.quota.ClientRates;
import io.highwater.broker.limits.quota.QuotaWindows;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.time.SkippingClock;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.scheduling.Clock;
import io.highwater.wire.api.ListenerRole;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A listener on a free port, for clients and brokers, whose handlers only pass requests to the test. After each test,
 * all memory and connections must have been released; {@link BufferLeaks} checks the buffers.
 */
final class NetworkFixture implements AutoCloseable {
    private static final ConnectionLimits.Limits NO_LIMITS =
            new ConnectionLimits.Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, 1, Map.of(), Integer.MAX_VALUE, Map.of());

    static final int LOOPS = 2;
    static final long LIMIT_BYTES = 1 << 20;
    static final long COST_LIMIT_BYTES = 64 << 20;
    static final long DAY_MS = 24 * SkippingClock.HOUR_MS;

    /** Kafka's sizes, and timeouts that end only if the test skips time. */
    static final SocketSettings SOCKETS = sockets(DAY_MS, DAY_MS, DAY_MS);

    static final Client.Owner OWNER = new Client.Owner("ANONYMOUS", InetAddress.getLoopbackAddress());

    private static final String HOST = "127.0.0.1";
    private static final long TIMEOUT_S = 60;

    final Vertx vertx;
    final Metrics metrics = new Metrics(1, TestMetrics.USUAL);
    final SkippingClock clock = new SkippingClock();
    final ClientRefusals refusals = new ClientRefusals(clock);
    final MemoryBudget memory =
            new MemoryBudget(4 * COST_LIMIT_BYTES, clock, Clock.SYSTEM.delayed(MemoryBudget.TICK_MS));
    final MemoryPool frames = memory.pool(Pool.FRAMES);
    final MemoryPool costs = memory.pool(Pool.REQUESTS);
    final MemoryPool responses = memory.pool(Pool.RESPONSES);
    final LongWork longWork = new LongWork(memory);
    final ConnectionLimits connections;
    final ClientRates clientRates = new ClientRates(new QuotaWindows(2, 1));
    final LogLines log = new LogLines(Connection.class.getName());
    final LinkedBlockingQueue<Call> calls = new LinkedBlockingQueue<>();

    /** If set, each handler throws it. */
    volatile @Nullable Error handlerError;

    /** So long each handler seems to take. */
    volatile long handlerMs;

    /** The correlation id of requests that get no response, and are done when their handler returns. */
    volatile int doneAtOnce = -1;

    /** If set, it gives each response before the handler returns. */
    volatile @Nullable Supplier<ApiMessage> answerAtOnce;

    volatile boolean wasInDoubt;

    final Listener listener;
    final int port;
    final TestSecurity security;

    private final Queue<Promise<@Nullable ApiMessage>> promises = new ConcurrentLinkedQueue<>();
    private final List<WireClient> clients = new ArrayList<>();

    /** A request that waits for the test to answer it. */
    record Call(ApiRequest request, Promise<@Nullable ApiMessage> promise, Thread thread) {
        int correlationId() {
            return request.header().correlationId();
        }
    }

    NetworkFixture() {
        this(SOCKETS);
    }

    NetworkFixture(SocketSettings sockets) {
        this(sockets, TestSecurity.plaintext());
    }

    NetworkFixture(SocketSettings sockets, TestSecurity security) {
        this(sockets, security, true);
    }

    NetworkFixture(SocketSettings sockets, TestSecurity security, boolean prefersEpoll) {
        this(sockets, security, prefersEpoll, Integer.MAX_VALUE);
    }

    NetworkFixture(SocketSettings sockets, TestSecurity security, boolean prefersEpoll, int capacity) {
        connections = new ConnectionLimits(NO_LIMITS, capacity, memory.pool(Pool.CONNECTIONS), clock);
        frames.setMaxBytes(LIMIT_BYTES);
        responses.setMaxBytes(LIMIT_BYTES);
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(LOOPS).setPreferNativeTransport(prefersEpoll));
        this.security = security;
        BufferLeaks.track();
        listener = listener(sockets, 0);
        port = wait(listener.start());
    }

    static SocketSettings sockets(long maxIdleMs, long stallMs, long maxLoginMs) {
        return new SocketSettings(100 << 20, 100 << 10, 100 << 10, 50, maxIdleMs, stallMs, maxLoginMs, true);
    }

    Listener listener(SocketSettings sockets, int onPort) {
        RequestRouter router = router();
        ListenerSettings settings = new ListenerSettings(
                new ListenerName(TestSecurity.LISTENER), security.protocol(), HOST, onPort, true, true);
        return new Listener(vertx, settings, router, context(sockets), security.of(router));
    }

    RequestRouter router() {
        return RequestRouter.builder(ListenerRole.BROKER)
                .closeAfterRefusedWritesWhile(() -> wasInDoubt)
                .handle(ApiKeys.PRODUCE, ProduceRequestData.class, AccessRule.everybody(), this::ask)
                .handle(ApiKeys.FETCH, FetchRequestData.class, AccessRule.everybody(), this::ask)
                .handle(ApiKeys.METADATA, MetadataRequestData.class, AccessRule.everybody(), this::ask)
                .handle(ApiKeys.DESCRIBE_GROUPS, DescribeGroupsRequestData.class, AccessRule.everybody(), this::ask)
                .handle(ApiKeys.HEARTBEAT, HeartbeatRequestData.class, AccessRule.everybody(), this::ask)
                .handle(ApiKeys.CREATE_TOPICS, CreateTopicsRequestData.class, AccessRule.everybody(), this::ask)
                .offerOnlyTo(ApiKeys.HEARTBEAT, software -> !software.equals("without-heartbeats"))
                .build(() -> new BrokerVersions("cluster", 1, Map.of(), Map.of(), -1));
    }

    NetworkContext context(SocketSettings sockets) {
        return new NetworkContext(
                sockets,
                memory,
                longWork,
                connections,
                clientRates,
                metrics.network(),
                refusals,
                Authorizer.ALLOWS_EVERYTHING,
                clock);
    }

    private Future<@Nullable ApiMessage> ask(ApiRequest request, ApiMessage body) {
        Promise<@Nullable ApiMessage> promise = Promise.promise();
        promises.add(promise);
        if (handlerError != null) {
            throw handlerError;
        }
        if (handlerMs > 0) {
            clock.skip(handlerMs);
        }
        if (request.header().correlationId() == doneAtOnce) {
            promise.complete(null);
        }
        Supplier<ApiMessage> answer = answerAtOnce; // first, because the test may change it when it sees the call
        calls.add(new Call(request, promise, Thread.currentThread()));
        if (answer != null) {
            promise.complete(answer.get());
        }
        return promise.future();
    }

    /** The next request. */
    Call nextCall() throws InterruptedException {
        Call call = calls.poll(TIMEOUT_S, TimeUnit.SECONDS);
        if (call == null) {
            throw new AssertionError("no request came");
        }
        return call;
    }

    /** Like {@link #nextCall}, for code that cannot throw InterruptedException. */
    Call awaitCall() {
        try {
            return nextCall();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns when each event loop has looked at its sockets several times. */
    void awaitLoops() {
        for (EventExecutor loop : ((VertxInternal) vertx).nettyEventLoopGroup()) {
            for (int round = 0; round < 10; round++) {
                loop.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).syncUninterruptibly();
            }
        }
    }

    WireClient connect() throws IOException {
        return add(new WireClient(port));
    }

    /** A client whose socket takes little without being read. */
    WireClient connectWithSmallBuffer() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return add(new WireClient(socket));
    }

    /** Has the client closed after the test. */
    WireClient add(WireClient client) {
        clients.add(client);
        return client;
    }

    static <T> T wait(Future<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (WireClient client : clients) {
            client.close();
        }
        await("memory released, connections closed").until(() -> {
            // Requests that a client sent before it disconnected are still handled.
            promises.forEach(promise -> promise.tryComplete(null));
            return Arrays.stream(Pool.values())
                            .allMatch(pool -> memory.pool(pool).usedBytes() == 0)
                    && connections.open() == 0;
        });
        wait(listener.close());
        longWork.close();
        security.close();
        wait(vertx.close());

        log.close();
    }
}
