package io.highwater.broker.observe.http;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.observe.history.BrokerHistory;
import io.highwater.broker.observe.history.HistoryQuery;
import io.highwater.broker.observe.status.Peers;
import io.highwater.broker.peer.HostResolver;
import io.highwater.broker.peer.HttpTicketField;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.Hosts;
import io.highwater.text.Phrases;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other brokers over HTTP. A broker that has not answered within {@link #TIMEOUT_MS} is late: requests to it are
 * answered with null at once, while one at a time tries whether it is back. It is silent only if that one has waited for
 * {@link #PATIENT_TIMEOUT_MS}, or if a request has failed outright. Any thread; the answer thread reads the answers.
 */
public final class HttpPeers implements Peers {
    /** Longest wait for an answer. */
    static final int TIMEOUT_MS = 500;

    /**
     * The first question to a broker includes the TLS handshake, and both nodes load classes for it. It takes about 40
     * times as long as a later one.
     */
    private static final int PATIENT_TIMEOUT_MS = 8_000;

    /** An hour of samples is a long answer, but a hung broker must not hold the charts up. */
    private static final int HISTORY_TIMEOUT_MS = 2_000;

    /** So long after a failure a broker is not waited for. */
    private static final long SKIPPED_FOR_MS = 2_000;

    private static final int BUSY = 503;
    private static final int OK = 200;
    private static final int CONNECTIONS_PER_BROKER = 4;

    /** More requests to one broker fail at once. */
    private static final int MOST_WAITING = 64;

    private static final Logger LOG = LoggerFactory.getLogger(HttpPeers.class);

    private final Vertx vertx;
    private final Context context;
    private final HostResolver hosts;
    private final HttpSecurity security;
    private final AnswerThread thread;
    private final String clusterId;
    private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();

    /** Null until the first request. */
    private @Nullable Connected connected;

    /** @param context the event loop of the connections: requests from another one would wake both */
    private record Connected(HttpClientAgent client, Context context) {}

    private boolean closed;

    /** Null until this broker can call the listeners of others. */
    private volatile @Nullable PeerRequests listeners;

    /** Opens no connection yet; they will be on the event loop of the context. */
    public HttpPeers(Context context, HttpSecurity security, AnswerThread thread, String clusterId) {
        this.context = context;
        this.vertx = context.owner();
        this.hosts = new HostResolver(vertx);
        this.security = security;
        this.thread = thread;
        this.clusterId = clusterId;
    }

    /** From now on, a broker that refuses a request is asked for a ticket at its inter-broker listener. */
    public void getTicketsBy(PeerRequests requests) {
        listeners = requests;
    }

    /** What is known of one registration of a broker. */
    private final class Peer {
        final long brokerEpoch;
        volatile long endedAtNanos;
        volatile boolean hasFailed;
        volatile @Nullable Silence whySilent;
        final AtomicBoolean tried = new AtomicBoolean();
        volatile String lastFailure = "";
        final PeerTicket ticket = new PeerTicket(thread.clock());

        Peer(long brokerEpoch) {
            this.brokerEpoch = brokerEpoch;
        }

        boolean isSkipped() {
            return hasFailed && thread.clock().msSince(endedAtNanos) < SKIPPED_FOR_MS;
        }

        /** @param failure null after an answer */
        void onEnded(@Nullable Throwable failure, int timeoutMs) {
            endedAtNanos = thread.clock().nanos();
            hasFailed = failure != null;
            if (failure == null || failure instanceof BusyException) {
                whySilent = null;
            } else if (failure instanceof ConnectException && !isLateness(failure)) {
                whySilent = new Silence("the connection is refused", false);
            } else if (!isLateness(failure)) {
                String reason = Objects.toString(failure.getMessage(), failure.toString());
                whySilent = new Silence(Phrases.printable(Phrases.cut(reason)), false);
            } else if (timeoutMs >= PATIENT_TIMEOUT_MS && !(failure instanceof ConnectionPoolTooBusyException)) {
                whySilent = new Silence("no answer came within " + timeoutMs / 1_000 + " s", true);
            }
        }

        private static boolean isLateness(Throwable failure) {
            return failure instanceof TimeoutException
                    || failure instanceof ConnectTimeoutException
                    || failure instanceof ConnectionPoolTooBusyException;
        }
    }

    /** The broker runs, but has no room or is not ready for the question. */
    private static final class BusyException extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** The broker does not know this one, or gives it no right. */
    private static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;

        RefusedException(int status) {
            super("it answers " + status);
        }
    }

    @Override
    public CompletionStage<@Nullable InspectionResponse> ask(BrokerView broker, InspectionRequest request) {
        if (peer(broker).isSkipped()) {
            tryWhetherBack(broker);
            return CompletableFuture.completedFuture(null);
        }
        return inspect(broker, request, TIMEOUT_MS).whenComplete((response, failure) -> {
            if (response == null) {
                tryWhetherBack(broker);
            }
        });
    }

    private void tryWhetherBack(BrokerView broker) {
        Peer peer = peer(broker);
        if (peer.tried.compareAndSet(false, true)) {
            var unused = inspect(broker, InspectionRequest.NOTHING, PATIENT_TIMEOUT_MS)
                    .whenComplete((answer, failure) -> peer.tried.set(false));
        }
    }

    /** A fenced broker may run, and know why it is fenced. So it gets the long wait too, until it has been silent once. */
    @Override
    public CompletionStage<@Nullable InspectionResponse> askPatiently(BrokerView broker, InspectionRequest request) {
        return broker.fenced() && whySilent(broker) != null
                ? ask(broker, request)
                : inspect(broker, request, PATIENT_TIMEOUT_MS);
    }

    @Override
    public @Nullable Silence whySilent(BrokerView broker) {
        return peer(broker).whySilent;
    }

    /** Null if no answer comes in time, or if the broker keeps no history. Never fails. */
    public CompletionStage<@Nullable BrokerHistory> history(BrokerView broker, HistoryQuery query) {
        return post(
                        broker,
                        LocalRoute.PATH,
                        new LocalFormat.HistoryRequest(LocalFormat.VERSION, query),
                        LocalFormat.HistoryResponse.class,
                        HISTORY_TIMEOUT_MS)
                .thenApply(response -> response == null ? null : response.history());
    }

    CompletionStage<@Nullable InspectionResponse> inspect(BrokerView broker, InspectionRequest request, int timeoutMs) {
        return post(broker, LocalRoute.PATH, request, InspectionResponse.class, timeoutMs);
    }

    /**
     * Posts a record as JSON and reads the answer as another.
     *
     * @param body null for none
     * @return the answer; null if none comes in time, or the broker has no HTTP side. Never fails
     */
    public <T extends Record> CompletionStage<@Nullable T> post(
            BrokerView broker, String path, @Nullable Record body, Class<T> answerType, int timeoutMs) {
        Endpoint endpoint = broker.endpoints().get(BrokerConfig.HTTP_LISTENER);
        Connected to = endpoint == null ? null : connected();
        if (endpoint == null || to == null) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isEncrypted = endpoint.securityProtocol() == SecurityProtocol.SSL;
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(Hosts.inUrl(endpoint.host()))
                .setPort(endpoint.port())
                .setSsl(isEncrypted)
                .setURI(path)
                // No limit on the wait for a connection of the pool: a timer that ends that wait just as a connection
                // comes fails twice, with a stack trace in the log. A request whose turn comes too late is not sent.
                .setIdleTimeout(timeoutMs)
                .putHeader("Content-Type", Answers.JSON)
                .putHeader(WrongNode.HEADER, WrongNode.name(clusterId, broker.id()));
        Buffer text = body == null ? Buffer.buffer() : Buffer.buffer(Json.write(body));
        CompletableFuture<@Nullable T> answer = new CompletableFuture<>();
        to.context.runOnContext(hopped -> sendAsThisBroker(to.client, broker, options, text, timeoutMs)
                .timeout(timeoutMs, TimeUnit.MILLISECONDS)
                .onComplete(got -> thread.execute(() -> {
                    T read = null;
                    Throwable failure = got.cause();
                    if (got.succeeded()) {
                        try {
                            read = Json.read(got.result().toString(), answerType);
                        } catch (IllegalArgumentException e) {
                            failure = e;
                        }
                    }
                    peer(broker).onEnded(failure, timeoutMs);
                    if (failure != null) {
                        log(broker.id(), endpoint, failure);
                    }
                    answer.complete(read);
                })));
        return answer;
    }

    /** The token, password or certificate comes first: it works while the other broker's listeners are closed. */
    private Future<Buffer> sendAsThisBroker(
            HttpClient client, BrokerView broker, RequestOptions options, Buffer body, int timeoutMs) {
        long askedAtNanos = thread.clock().nanos();
        PeerTicket ticket = peer(broker).ticket;
        String known = ticket.current();
        String authorization = known == null ? security.authorization(options.isSsl()) : known;
        if (authorization != null) {
            options.putHeader("Authorization", authorization);
        }
        return send(client, options, body, askedAtNanos, timeoutMs).recover(failure -> {
            PeerRequests requests = listeners;
            if (!(failure instanceof RefusedException) || requests == null || security.token() != null) {
                return Future.failedFuture(failure);
            }
            return ticket.replace(authorization, () -> askForTicket(requests, broker))
                    .transform(header -> header.failed()
                            ? Future.failedFuture(new IOException(failure.getMessage() + ", and gives no ticket"))
                            : send(
                                    client,
                                    options.putHeader("Authorization", header.result()),
                                    body,
                                    askedAtNanos,
                                    timeoutMs));
        });
    }

    private Future<String> askForTicket(PeerRequests requests, BrokerView broker) {
        Future<String> ticket = requests.send(broker.id(), PeerRequest.of(HttpTicketField.request(), ApiMessage.class))
                .map(response -> Objects.requireNonNull(HttpTicketField.read(response), "the response has no ticket"));
        return Future.fromCompletionStage(ticket.toCompletionStage(), context);
    }

    private Future<Buffer> send(
            HttpClient client, RequestOptions options, Buffer body, long askedAtNanos, int timeoutMs) {
        // The name stays in the options, for the Host header and the check of the certificate.
        return hosts.connect(
                        Hosts.plain(options.getHost()),
                        address -> client.request(new RequestOptions(options)
                                .setServer(SocketAddress.inetSocketAddress(options.getPort(), Hosts.inUrl(address)))))
                .compose(request ->
                        thread.clock().msSince(askedAtNanos) < timeoutMs ? request.send(body) : tooLate(request))
                .compose(response -> switch (response.statusCode()) {
                    case OK -> response.body();
                    case BUSY -> Future.failedFuture(new BusyException());
                    case HttpRights.UNAUTHORIZED, HttpRights.FORBIDDEN ->
                        Future.failedFuture(new RefusedException(response.statusCode()));
                    default -> Future.failedFuture(new IOException("it answers " + response.statusCode()));
                });
    }

    private static Future<HttpClientResponse> tooLate(HttpClientRequest request) {
        // Without this handler Vert.x logs the reset as an unhandled error.
        request.exceptionHandler(Answers::wentAway).reset();
        return Future.failedFuture(new TimeoutException("no connection was free in time"));
    }

    private Peer peer(BrokerView broker) {
        return peers.compute(
                broker.id(),
                (id, known) -> known != null && known.brokerEpoch >= broker.brokerEpoch()
                        ? known
                        : new Peer(broker.brokerEpoch()));
    }

    private void log(int id, Endpoint at, Throwable failure) {
        Peer peer = peers.get(id);
        String text = failure.toString();
        if (peer != null && !text.equals(peer.lastFailure)) {
            peer.lastFailure = text;
            LOG.debug("Broker {} does not answer at {}: {}", id, Hosts.withPort(at.host(), at.port()), text);
        }
    }

    private synchronized @Nullable Connected connected() {
        if (connected == null && !closed) {
            HttpClientOptions options = new HttpClientOptions().setConnectTimeout(PATIENT_TIMEOUT_MS);
            security.secure(options);
            HttpClientAgent client = vertx.httpClientBuilder()
                    .with(options)
                    .with(new PoolOptions()
                            .setHttp1MaxSize(CONNECTIONS_PER_BROKER)
                            .setMaxWaitQueueSize(MOST_WAITING))
                    .withConnectHandler(connection -> connection.exceptionHandler(cause ->
                            LOG.debug("{} broke its connection: {}", connection.remoteAddress(), cause.toString())))
                    .build();
            connected = new Connected(client, context);
        }
        return connected;
    }

    /** Uses the certificates that the files have now, for new connections. Reads files, and waits. */
    public void renewCertificates() {
        Connected open;
        synchronized (this) {
            open = connected;
        }
        if (open != null) {
            HttpClientOptions options = new HttpClientOptions();
            security.secure(options);
            // Forced, because the same files have new content.
            HttpSecurity.awaitRenewal(open.client.updateSSLOptions(options.getSslOptions(), true));
        }
    }

    /** Closes the connections; later requests get null. */
    public synchronized Future<Void> close() {
        closed = true;
        Connected open = connected;
        connected = null;
        return open == null ? Future.succeededFuture() : open.client.close();
    }
}
