package io.highwater.broker.peer;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.security.SaslLogins;
import io.highwater.broker.security.TlsEngines;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.access.RefusalLines;
import io.highwater.scheduling.Clock;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this broker to the inter-broker listener of others, with the encryption and the login that it demands. The
 * identity is that of this broker's own listener of the same name. Any thread.
 */
public final class PeerConnector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnector.class);

    private final LiveConfig config;
    private final Supplier<ClusterImage> image;
    private final PeerAddresses addresses;
    private final String listener;
    private final @Nullable TlsEngines tls;
    private final @Nullable SaslLogins sasl;
    private final Executor handshakes;
    private final HostResolver hosts;
    private final Clock clock;
    private final RefusedLogins refusedLogins;
    private final RefusalLines refusalLines;

    /**
     * Connects to nobody yet.
     *
     * @param image the latest metadata
     * @param addresses changes the addresses of brokers, for tests
     * @throws InvalidSettingException if this broker's own certificate or login cannot be used
     */
    public PeerConnector(
            Vertx vertx,
            LiveConfig config,
            Certificates certificates,
            Supplier<ClusterImage> image,
            PeerAddresses addresses,
            Clock clock) {
        this(vertx, config, certificates, image, addresses, new HostResolver(vertx), clock);
    }

    /** @param clock measures silence */
    PeerConnector(
            Vertx vertx,
            LiveConfig config,
            Certificates certificates,
            Supplier<ClusterImage> image,
            PeerAddresses addresses,
            HostResolver hosts,
            Clock clock) {
        this.config = config;
        this.image = image;
        this.hosts = hosts;
        this.clock = clock;
        this.refusalLines = new RefusalLines(clock::nanos);
        this.refusedLogins = new RefusedLogins(clock::monotonicMs);
        this.addresses = addresses;
        BrokerConfig atStart = config.current();
        this.listener = atStart.interBrokerListenerName();
        SecurityProtocol protocol = atStart.listenerProtocols().getOrDefault(listener, SecurityProtocol.PLAINTEXT);
        boolean encrypted = protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
        boolean hasLogin = protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
        try {
            this.tls = encrypted ? certificates.forCalls(listener) : null;
            this.sasl = hasLogin ? SaslLogins.client(atStart, listener, protocol, mechanism(atStart)) : null;
        } catch (KafkaException | IllegalArgumentException e) {
            throw new InvalidSettingException(
                    "inter.broker.listener.name",
                    "this broker cannot call others on the listener " + listener + ": " + PluginFailure.reason(e));
        }
        if (tls != null) {
            LOG.info("connections to other brokers have TLS by {}", tls.engine());
        }
        this.handshakes = task -> {
            var unused = vertx.executeBlocking(
                    () -> {
                        task.run();
                        return null;
                    },
                    false);
        };
    }

    private static String mechanism(BrokerConfig config) {
        return Objects.requireNonNull(config.getString("sasl.mechanism.inter.broker.protocol"));
    }

    public RefusedLogins refusedLogins() {
        return refusedLogins;
    }

    /** The address of a broker; empty if it is unknown. */
    public Optional<Node> address(int brokerId) {
        BrokerView broker = image.get().broker(brokerId);
        return broker == null ? Optional.empty() : broker.node(listener).map(addresses::of);
    }

    /** The timeouts for a new series of connections to one broker. None of them exceeds {@code limitMs}. */
    public LinkTimeouts newTimeouts(int limitMs) {
        return new LinkTimeouts(clock, limitMs, () -> config.current().watchesLinks());
    }

    /**
     * Resolves the name of a broker and tries once to connect. Requests can be sent at once: they wait for the
     * handshake and the login, and fail with them.
     *
     * @param context its event loop serves the connection, and completes the future
     */
    public Future<PeerConnection> connect(
            NetClient client, Context context, Node broker, PeerConnection.Limits limits, LinkTimeouts timeouts) {
        RefusingBroker refusing = new RefusingBroker(broker.id(), refusalLines);
        return prepare(context, broker, refusing)
                .compose(handlers -> hosts.connect(
                                broker.host(), address -> open(client, address, broker.port(), timeouts))
                        .map(socket -> new PeerConnection(socket, handlers, limits, refusing)))
                .andThen(attempt -> {
                    if (attempt.failed()) {
                        timeouts.onConnectFailed(attempt.cause());
                    }
                });
    }

    private Future<NetSocket> open(NetClient client, String address, int port, LinkTimeouts timeouts) {
        long startMs = clock.monotonicMs();
        return client.connect(
                        new ConnectOptions().setHost(address).setPort(port).setTimeout(timeouts.connectMs()))
                .map(socket -> {
                    timeouts.onConnected(clock.monotonicMs() - startMs);
                    return socket;
                });
    }

    /** On a worker thread, because encryption and a login may ask a plugin. */
    private Future<PeerHandlers> prepare(Context context, Node broker, RefusingBroker refusing) {
        if (tls == null && sasl == null) {
            return Future.succeededFuture(PeerHandlers.NONE);
        }
        return context.executeBlocking(
                () -> {
                    SslHandler encryption = tls == null ? null : tls.handler(broker.host(), broker.port(), handshakes);
                    PeerErrors errors = new PeerErrors(config.current(), listener, broker.host(), refusing);
                    PeerLogin login = sasl == null ? null : new PeerLogin(sasl, context, broker, errors, refusedLogins);
                    return new PeerHandlers(encryption, login, errors);
                },
                false);
    }

    @Override
    public void close() {
        if (sasl != null) {
            sasl.close();
        }
    }
}
