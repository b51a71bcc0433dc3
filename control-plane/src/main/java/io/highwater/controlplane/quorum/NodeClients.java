package io.highwater.controlplane.quorum;

import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.quorum.NodeLink.Requests;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.utils.internals.LogContext;
import org.slf4j.event.Level;

/** Creates the clients that send requests to controllers. */
public final class NodeClients {
    private static final int RECONNECT_BACKOFF_MS = 20;
    private static final int RECONNECT_BACKOFF_MAX_MS = 500;
    private static final long MAX_IDLE_MS = 600_000;

    private final NodeSettings settings;
    private final StaticConfig config;
    private final Metrics metrics;
    private final PeerAddresses peerAddresses;
    private final Faults faults;
    private final UnreachableControllers unreachable = new UnreachableControllers();
    private final RefusingControllers refusing = new RefusingControllers();

    /** Those that encrypt connections. */
    private final List<Reconfigurable> encrypted = new CopyOnWriteArrayList<>();

    public NodeClients(
            NodeSettings settings, StaticConfig config, Metrics metrics, PeerAddresses peerAddresses, Faults faults) {
        this.settings = settings;
        this.config = config;
        this.metrics = metrics;
        this.peerAddresses = peerAddresses;
        this.faults = faults;
    }

    /**
     * A client for the first controller listener.
     *
     * @param purpose one word for thread, client id and metrics
     * @param inFlight how many requests may be on one connection at once; they are answered in order
     */
    public NodeClient client(String purpose, int inFlight, int requestTimeoutMs) {
        return client(purpose, Requests.TIMED, inFlight, requestTimeoutMs);
    }

    NodeClient client(String purpose, Requests requests, int inFlight, int requestTimeoutMs) {
        return client(purpose, requests, inFlight, requestTimeoutMs, config.connectionSetupTimeoutMs(), unreachable);
    }

    QuorumInquiry inquiry() {
        return new QuorumInquiry(settings, peerAddresses);
    }

    /** A client for controllers that need not run. They are asked once, so a connection may take as long as a response. */
    NodeClient quietClient(String purpose, int requestTimeoutMs) {
        int connectMs = Math.max(config.connectionSetupTimeoutMs(), requestTimeoutMs);
        return client(purpose, Requests.TIMED, 1, requestTimeoutMs, connectMs, new UnreachableControllers(Level.DEBUG));
    }

    private NodeClient client(
            String purpose,
            Requests requests,
            int inFlight,
            int requestTimeoutMs,
            int connectMs,
            UnreachableControllers unreachable) {
        String name = "highwater-" + settings.nodeId() + "-" + purpose;
        LogContext logContext = new LogContext("[" + name + "] ");
        ChannelBuilder channels = ChannelBuilders.clientChannelBuilder(
                settings.controllerProtocol(),
                JaasContext.Type.SERVER,
                config.values(),
                new ListenerName(settings.controllerListenerNames().get(0)),
                config.saslMechanism(),
                SteadyTime.INSTANCE,
                logContext);
        if (channels instanceof Reconfigurable encrypts) {
            encrypted.add(encrypts);
        }
        Selector selector = new ResettingSelector(
                MAX_IDLE_MS, metrics, SteadyTime.INSTANCE, purpose + "-channel", channels, logContext);
        NetworkClient network = new NetworkClient(
                (Selectable) selector,
                new ManualMetadataUpdater(),
                name,
                inFlight,
                RECONNECT_BACKOFF_MS,
                RECONNECT_BACKOFF_MAX_MS,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                requestTimeoutMs,
                connectMs,
                Math.max(connectMs, config.connectionSetupTimeoutMaxMs()),
                SteadyTime.INSTANCE,
                true,
                new ApiVersions(),
                logContext,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
        return new NodeClient(
                name,
                network,
                peerAddresses,
                unreachable,
                refusing,
                () -> new NodeLink(network, requests, requestTimeoutMs),
                faults.fatal("calls of controllers"));
    }

    /** See {@link io.highwater.controlplane.ControlPlane#renewCertificates}. */
    public void renewCertificates(Map<String, ?> listenerSettings) {
        encrypted.forEach(each -> each.reconfigure(listenerSettings));
    }
}
