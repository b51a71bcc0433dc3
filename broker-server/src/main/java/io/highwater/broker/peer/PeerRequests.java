package io.highwater.broker.peer;

import io.highwater.broker.config.BrokerConfig;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to other brokers: questions about transactions, their markers, and reads for repairs. There is one
 * connection to each broker, made when it is first needed. Nothing is sent twice: the caller decides what a failure means. Any
 * thread.
 *
 * <p>A broker handles the requests of a connection one at a time. So one is in flight, and those that come meanwhile go
 * together as the next {@link RequestBatch}. Each caller gets the response to its whole batch.
 */
public final class PeerRequests implements AutoCloseable {
    /** More than this do not wait for one broker: it is gone or stands still. */
    static final int MAX_WAITING = 10_000;

    /** Or as much as the largest request, whose batch a repair may have to fetch. */
    private static final int MAX_ANSWER_BYTES = 16 << 20;

    private static final short API_VERSIONS_VERSION = 3;

    private final VertxInternal vertx;
    private final EventLoopGroup loops;
    private final PeerConnector peers;
    private final PeerConnection.Limits limits;

    private final Map<Integer, Link> links = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Made at the first use, which a single broker never has. Guarded by this. */
    private @Nullable NetClient client;

    /**
     * Connects to nobody yet.
     *
     * @param purpose of the requests: the other broker sees it in the client id. Responses come in order, so there
     *     is one instance for each kind of wait
     */
    public PeerRequests(String purpose, Vertx vertx, BrokerConfig config, PeerConnector peers) {
        this(purpose, vertx, config, peers, ((VertxInternal) vertx).nettyEventLoopGroup());
    }

    /** With its connections on these event loops. */
    public PeerRequests(String purpose, Vertx vertx, BrokerConfig config, PeerConnector peers, EventLoopGroup loops) {
        this(
                purpose,
                vertx,
                config,
                peers,
                loops,
                Math.max(MAX_ANSWER_BYTES, config.getInt("socket.request.max.bytes")));
    }

    /** A request fails if its response is larger than {@code maxResponseBytes}. */
    public PeerRequests(
            String purpose,
            Vertx vertx,
            BrokerConfig config,
            PeerConnector peers,
            EventLoopGroup loops,
            int maxResponseBytes) {
        this.vertx = (VertxInternal) vertx;
        this.loops = loops;
        this.peers = peers;
        int timeoutMs = config.getInt("request.timeout.ms");
        this.limits =
                new PeerConnection.Limits("broker-" + config.nodeId() + "-" + purpose, maxResponseBytes, timeoutMs);
    }

    /**
     * Sends a request in the newest version that both brokers know. The future completes on another thread, at the
     * latest after four attempts to connect and {@code request.timeout.ms} for each batch up to its own, and fails if
     * there is no response.
     */
    public <T> Future<T> send(int brokerId, PeerRequest<T> request) {
        if (closed) {
            return Future.failedFuture(new IOException("this broker is shutting down"));
        }
        ApiMessage body = request.body();
        Promise<ApiMessage> answer = Promise.promise();
        Link link = links.computeIfAbsent(brokerId, Link::new);
        link.context.runOnContext(
                nothing -> link.send(new Waiting(ApiKeys.forId(body.apiKey()), body, request.memory(), answer)));
        return answer.future().map(request.reader());
    }

    /** See {@link RefusedLogins#brokers}. */
    public List<Integer> refusingBrokers() {
        return peers.refusedLogins().brokers();
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(link -> link.context.runOnContext(nothing -> link.failed(new IOException("closed"))));
        synchronized (this) {
            if (client != null) {
                var unused = client.close();
            }
        }
    }

    private synchronized NetClient client() {
        if (client == null) {
            client = vertx.createNetClient(new NetClientOptions().setTcpNoDelay(true));
        }
        return client;
    }

    /** They are slices of a frame, which is released before the caller may have seen them. */
    private static void copyRecords(FetchResponseData.PartitionData partition, IntFunction<ByteBuffer> memory) {
        if (partition.records() instanceof MemoryRecords records) {
            partition.setRecords(MemoryRecords.readableRecords(
                    memory.apply(records.sizeInBytes()).put(records.buffer()).flip()));
        }
    }

    private record Waiting(ApiKeys api, ApiMessage body, IntFunction<ByteBuffer> memory, Promise<ApiMessage> answer) {
        void failed(IOException cause) {
            answer.fail(cause);
        }
    }

    /** The connection to one broker. Used on its event loop. */
    private final class Link {
        final Context context =
                vertx.contextBuilder().withEventLoop(loops.next()).build();
        private final int brokerId;
        private final LinkTimeouts timeouts = peers.newTimeouts(limits.timeoutMs());

        /** Not sent yet. */
        private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

        private @Nullable PeerConnection connection;
        private ApiVersionsResponseData versions = new ApiVersionsResponseData();

        /** Whether it connects or waits for a response. */
        private boolean isBusy;

        Link(int brokerId) {
            this.brokerId = brokerId;
        }

        void send(Waiting request) {
            if (waiting.size() >= MAX_WAITING) {
                request.failed(new IOException("more than " + MAX_WAITING + " requests wait for broker " + brokerId));
                return;
            }
            waiting.add(request);
            sendNext();
        }

        private void sendNext() {
            while (!isBusy && !waiting.isEmpty()) {
                PeerConnection open = connection;
                if (open != null && open.isOpen()) {
                    sendBatch(open, waiting.remove());
                } else {
                    isBusy = true;
                    connect(1);
                }
            }
        }

        private void sendBatch(PeerConnection open, Waiting first) {
            ApiVersion theirs = versions.apiKeys().find(first.api().id);
            if (theirs == null) {
                first.failed(new IOException("broker " + brokerId + " does not know " + first.api().name));
                return;
            }
            RequestBatch batch = new RequestBatch(first.body());
            List<Waiting> sent = new ArrayList<>(List.of(first));
            while (!waiting.isEmpty() && batch.add(waiting.element().body())) {
                sent.add(waiting.remove());
            }
            isBusy = true;
            short version = (short) Math.min(theirs.maxVersion(), first.api().latestVersion());
            open.send(first.api(), version, batch.body(), new PeerConnection.Answer() {
                @Override
                public void received(ApiMessage response) {
                    if (response instanceof FetchResponseData fetched) {
                        fetched.responses()
                                .forEach(
                                        topic -> topic.partitions().forEach(each -> copyRecords(each, first.memory())));
                    }
                    sent.forEach(request -> request.answer().complete(response));
                    isBusy = false;
                    sendNext();
                }

                @Override
                public void failed(IOException cause) {
                    sent.forEach(request -> request.answer().tryFail(cause));
                    Link.this.failed(cause);
                }
            });
        }

        private void connect(int attempt) {
            Optional<Node> address = peers.address(brokerId);
            if (address.isEmpty()) {
                failed(new IOException("the address of broker " + brokerId + " is unknown"));
                return;
            }
            peers.connect(client(), context, address.get(), limits, timeouts).onComplete(connected -> {
                if (connected.succeeded()) {
                    askForVersions(connected.result());
                } else if (LinkTimeouts.isTimeout(connected.cause())
                        && attempt < LinkTimeouts.ATTEMPTS_PER_ROUND
                        && !closed) {
                    connect(attempt + 1); // one lost packet must not fail the requests
                } else {
                    failed(new IOException(connected.cause().getMessage(), connected.cause()));
                }
            });
        }

        private void askForVersions(PeerConnection fresh) {
            if (closed) {
                fresh.close();
                return;
            }
            fresh.closeWhenDead();
            ApiVersionsRequestData request = new ApiVersionsRequestData()
                    .setClientSoftwareName("highwater")
                    .setClientSoftwareVersion("0");
            fresh.send(ApiKeys.API_VERSIONS, API_VERSIONS_VERSION, request, new PeerConnection.Answer() {
                @Override
                public void received(ApiMessage body) {
                    versions = (ApiVersionsResponseData) body;
                    if (versions.errorCode() != Errors.NONE.code()) {
                        fresh.close();
                        Link.this.failed(new IOException("broker " + brokerId + " does not tell its API versions"));
                        return;
                    }
                    connection = fresh;
                    isBusy = false;
                    sendNext();
                }

                @Override
                public void failed(IOException cause) {
                    Link.this.failed(cause);
                }
            });
        }

        void failed(IOException cause) {
            isBusy = false;
            if (connection != null) {
                connection.close();
                connection = null;
            }
            for (Waiting next = waiting.poll(); next != null; next = waiting.poll()) {
                next.failed(cause);
            }
        }
    }
}
