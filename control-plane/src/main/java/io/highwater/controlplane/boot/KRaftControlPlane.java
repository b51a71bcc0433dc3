package io.highwater.controlplane.boot;

import com.yammer.metrics.core.MetricsRegistry;
import io.highwater.controlplane.BrokerLifecycle;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.FatalFaults;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.IsrChangeRequest;
import io.highwater.controlplane.LeaderContact;
import io.highwater.controlplane.Measurement;
import io.highwater.controlplane.MetadataMemory;
import io.highwater.controlplane.MetadataProgress;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.PluginLoader;
import io.highwater.controlplane.ProducerIdBlock;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.Credentials;
import io.highwater.controlplane.access.SecurityMetadata;
import io.highwater.controlplane.controller.ControllerCall;
import io.highwater.controlplane.controller.ControllerNode;
import io.highwater.controlplane.controller.Envelopes;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.controlplane.image.ImagePublisher;
import io.highwater.controlplane.image.MetadataFeed;
import io.highwater.controlplane.monitoring.KafkaRegistries;
import io.highwater.controlplane.quorum.ControlExecutor;
import io.highwater.controlplane.quorum.ControllerChannels;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.controlplane.quorum.NodeClients;
import io.highwater.controlplane.quorum.QuorumNode;
import io.highwater.controlplane.quorum.StaticConfig;
import io.highwater.controlplane.quorum.VoterRollCall;
import io.highwater.controlplane.quota.QuotaCallback;
import io.highwater.controlplane.security.NodeSecurity;
import io.highwater.controlplane.session.BrokerRegistration;
import io.highwater.controlplane.session.BrokerSession;
import io.highwater.controlplane.session.ControllerRegistration;
import io.highwater.controlplane.session.DirectoryAssignments;
import io.highwater.controlplane.session.ForwardedRequests;
import io.highwater.controlplane.session.IsrProposals;
import io.highwater.controlplane.session.ProducerIdRequests;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.jspecify.annotations.Nullable;

/** The control plane, built on Kafka's library: creates its parts, and stops them in reverse order. */
public final class KRaftControlPlane implements ControlPlane {
    private final NodeSettings settings;
    private final NodeIdentity identity;
    private final StaticConfig config;
    private final PeerAddresses peerAddresses;
    private final Faults faults;
    private final Metrics metrics = new Metrics();
    private final NodeSecurity security;
    private final @Nullable QuotaCallback quotaCallback;
    private final MetricsRegistry controllerMetrics = new MetricsRegistry();
    private final ControlExecutor executor;
    private final ImagePublisher images;
    private final CompletableFuture<Running> running = new CompletableFuture<>();
    private MetadataMemory metadataMemory = MetadataMemory.UNLIMITED;
    private boolean startCalled;
    private volatile boolean closed;

    /** What exists between start and close. */
    private record Running(
            NodeClients clients,
            QuorumNode quorum,
            VoterRollCall rollCall,
            MetadataFeed feed,
            @Nullable ControllerNode controller,
            ControllerChannels channels,
            ForwardedRequests forwardedRequests,
            @Nullable BrokerSession session,
            ProducerIdRequests producerIds,
            IsrProposals isrProposals,
            DirectoryAssignments directories) {}

    /**
     * Creates the control plane of a node. It does nothing before {@link #start}.
     *
     * @param settings the node's settings
     * @param identity what {@link NodeFormat} found on its disks
     * @param fatalFaults called when the control plane has failed for good
     * @param peerAddresses changes the addresses of other nodes, for tests
     * @param authorizer decides what clients may do, if no {@code authorizer.class.name} is set
     * @throws ControlPlaneException if a setting is wrong
     */
    public KRaftControlPlane(
            NodeSettings settings,
            NodeIdentity identity,
            FatalFaults fatalFaults,
            PeerAddresses peerAddresses,
            Authorizer authorizer) {
        this.settings = settings;
        this.identity = identity;
        this.peerAddresses = peerAddresses;
        this.config = new StaticConfig(settings.properties());
        this.security = new NodeSecurity(settings, identity, config, metrics, authorizer);
        this.quotaCallback = startQuotaCallback();
        this.faults = new Faults((sentence, cause) -> {
            tell(session -> session.onFatalFault(sentence));
            fatalFaults.onFatalFault(sentence, cause);
        });
        this.executor = new ControlExecutor(settings.nodeId());
        this.images = new ImagePublisher(this::onImage);
    }

    private @Nullable QuotaCallback startQuotaCallback() {
        String name = config.given().getOrDefault(QuotaCallback.SETTING, "");
        if (name.isBlank()) {
            return null;
        }
        Map<String, Object> given = PluginLoader.withNodeId(config.given(), settings.nodeId());
        try {
            return PluginLoader.start(
                    QuotaCallback.SETTING,
                    name,
                    ClientQuotaCallback.class,
                    callback -> new QuotaCallback(callback, given, metrics, settings.isBroker()));
        } catch (ControlPlaneException e) {
            security.close();
            throw e;
        }
    }

    /** Has an effect only before {@link #start}. */
    public synchronized void limitBy(MetadataMemory memory) {
        metadataMemory = memory;
    }

    /** Null without {@code client.quota.callback.class}. */
    public @Nullable QuotaCallback quotaCallback() {
        return quotaCallback;
    }

    /** Where JMX and reporters look for the metrics of this node. */
    public KafkaRegistries registries() {
        return new KafkaRegistries(metrics, controllerMetrics, identity);
    }

    @Override
    public synchronized void start() {
        dryRun();
        // Last, because its first events are for all parts. One of them may be a fatal error.
        running.join().quorum.start();
    }

    @Override
    public synchronized void dryRun() {
        if (startCalled || closed) {
            throw new IllegalStateException("start is called once, before close");
        }
        startCalled = true;
        try {
            running.complete(build());
        } catch (RuntimeException failed) {
            running.completeExceptionally(failed);
            throw failed;
        }
    }

    private Running build() {
        NodeClients clients = new NodeClients(settings, config, metrics, peerAddresses, faults);
        PeerAnswers peers = new PeerAnswers(settings, identity.clusterId(), this::tell);
        QuorumNode quorum = new QuorumNode(settings, identity, config, clients, executor, metrics, faults, peers);
        faults.onFatal(quorum::abandon);
        MetadataFeed feed = new MetadataFeed(
                settings, config, publishers(), images, quorum, this::onLeaderChange, faults, controllerMetrics);
        ControllerNode controller;
        try {
            controller = settings.isController()
                    ? new ControllerNode(
                            settings,
                            identity,
                            config,
                            quorum,
                            feed,
                            executor,
                            security,
                            images::image,
                            quotaCallback,
                            faults,
                            controllerMetrics,
                            metadataMemory)
                    : null;
        } catch (RuntimeException | LinkageError refusedPlugin) {
            faults.expectNone();
            quorum.closeChannel();
            feed.close();
            quorum.closeLog();
            throw refusedPlugin;
        }
        ControllerChannels channels = ControllerChannels.of(clients, quorum, config, executor);
        BrokerSession session = settings.isBroker()
                ? new BrokerSession(
                        settings.nodeId(),
                        new BrokerRegistration(
                                settings,
                                identity,
                                config,
                                channels.lifecycle(),
                                executor,
                                images::image,
                                () -> quorum.leader().epoch(),
                                quorum::isWhole),
                        () -> images.image().brokers().size() == 1 && quorum.isOnlyVoter()
                                ? config.loneHeartbeatIntervalMs()
                                : config.heartbeatIntervalMs(),
                        channels.lifecycle(),
                        executor,
                        images::image,
                        faults)
                : null;
        if (controller != null) {
            feed.install(new ControllerRegistration(settings, quorum.knowsOthers(), channels.ask(), executor));
        }
        return new Running(
                clients,
                quorum,
                new VoterRollCall(quorum, clients, identity.clusterId()),
                feed,
                controller,
                channels,
                new ForwardedRequests(channels.forward(), new Envelopes(), config.requestTimeoutMs()),
                session,
                new ProducerIdRequests(settings.nodeId(), this::brokerEpoch, channels.ask(), executor),
                new IsrProposals(settings.nodeId(), this::brokerEpoch, channels.isr(), executor),
                new DirectoryAssignments(
                        settings.nodeId(), this::brokerEpoch, images::image, channels.ask(), executor));
    }

    /** Those that get each change before the broker. */
    private List<MetadataPublisher> publishers() {
        List<MetadataPublisher> all = new ArrayList<>(security.publishers(settings.nodeId(), faults));
        if (quotaCallback != null) {
            all.add(quotaCallback.publisher(identity.clusterId()));
        }
        return all;
    }

    private void onImage(long offset) {
        tell(session -> session.onImage(offset));
    }

    private void tell(Consumer<BrokerSession> news) {
        Running parts = parts();
        if (parts != null && parts.session != null) {
            news.accept(parts.session);
        }
    }

    private void onLeaderChange() {
        Running parts = parts();
        if (parts != null) {
            parts.channels.controllerMayHaveChanged();
        }
        tell(BrokerSession::onControllerChange);
    }

    private @Nullable Running parts() {
        return running.isDone() && !running.isCompletedExceptionally() ? running.join() : null;
    }

    private <T> CompletionStage<T> ask(Function<Running, CompletionStage<T>> question) {
        Running parts = parts();
        return parts == null || closed ? CompletableFuture.failedFuture(notRunning()) : question.apply(parts);
    }

    @Override
    public ClusterImage image() {
        return images.image();
    }

    @Override
    public Map<String, Short> finalizedFeatures(ClusterImage image) {
        Map<String, Short> levels = new HashMap<>(image.finalizedFeatures());
        Running parts = parts();
        // Before the first image, the quorum's client may not have read its log.
        short level = parts == null || image.offset() < 0
                ? 0
                : parts.quorum.client().kraftVersion().featureLevel();
        if (level > 0) {
            levels.put(KRaftVersion.FEATURE_NAME, level);
        }
        return levels;
    }

    @Override
    public Collection<Measurement> measurements() {
        Running parts = parts();
        List<Measurement> all = Measurements.of(metrics, controllerMetrics);
        boolean ignoresStaticVoters = parts != null && parts.quorum.ignoresStaticVoters();
        long maxLagMs = parts == null
                ? Long.MAX_VALUE
                : parts.quorum.msSinceUpToDate(images.image().offset());
        MetadataMeasurements.addTo(all, images, faults.survived(), ignoresStaticVoters, maxLagMs);
        return all;
    }

    @Override
    public CompletionStage<Void> listen(ImageListener listener) {
        return running.thenCompose(
                parts -> closed ? CompletableFuture.failedFuture(notRunning()) : parts.feed.listen(listener));
    }

    @Override
    public MetadataProgress progress() {
        Running parts = parts();
        return parts == null ? MetadataProgress.NONE : parts.feed.progress();
    }

    @Override
    public @Nullable String whyBehind() {
        Running parts = parts();
        return parts == null ? "it is starting" : parts.quorum.whyBehind(image().offset());
    }

    @Override
    public OptionalInt controllerId() {
        Running parts = parts();
        return parts == null ? OptionalInt.empty() : parts.quorum.leader().leaderId();
    }

    @Override
    public int activeController() {
        Running parts = parts();
        return parts == null ? QuorumState.NONE : parts.quorum.activeController();
    }

    @Override
    public boolean isNeededForQuorum() {
        Running parts = parts();
        return parts != null && parts.quorum.isNeededForMajority();
    }

    @Override
    public CompletionStage<QuorumState> quorumState() {
        Running parts = parts();
        return parts == null || closed ? ControlPlane.super.quorumState() : parts.rollCall.call();
    }

    @Override
    public Optional<LeaderContact> lastLeaderContact() {
        Running parts = parts();
        return parts == null ? Optional.empty() : parts.quorum.lastLeaderContact();
    }

    @Override
    public boolean isActiveController() {
        Running parts = parts();
        return parts != null && parts.controller != null && parts.controller.isActive();
    }

    @Override
    public void resign() {
        Running parts = parts();
        if (parts != null) {
            parts.quorum.resign();
        }
    }

    @Override
    public CompletionStage<ApiMessage> handleControllerRequest(RequestHeader header, ApiMessage body, Caller caller) {
        return onController(
                controller -> controller.answer(new ControllerCall(header, body, caller, authorizer(), false)));
    }

    @Override
    public CompletionStage<Void> fence(int brokerId, long brokerEpoch) {
        return onController(controller -> controller.fence(brokerId, brokerEpoch));
    }

    @Override
    public CompletionStage<Void> electPreferred(List<TopicPartition> partitions) {
        return onController(controller -> controller.electPreferred(partitions));
    }

    @Override
    public void endSession(int brokerId, long brokerEpoch) {
        Running parts = parts();
        if (parts != null && parts.controller != null) {
            parts.controller.endSession(brokerId, brokerEpoch);
        }
    }

    private <T> CompletionStage<T> onController(Function<ControllerNode, CompletionStage<T>> question) {
        Running parts = parts();
        return parts != null
                ? onController(parts, question)
                : running.thenCompose(started -> onController(started, question));
    }

    private static <T> CompletionStage<T> onController(
            Running parts, Function<ControllerNode, CompletionStage<T>> question) {
        return parts.controller == null
                ? CompletableFuture.failedFuture(new UnsupportedVersionException("this node is no controller"))
                : question.apply(parts.controller);
    }

    @Override
    public Authorizer authorizer() {
        return security.authorizer();
    }

    @Override
    public List<Reconfigurable> reconfigurablePlugins() {
        return security.reconfigurablePlugins();
    }

    @Override
    public SecurityMetadata securityMetadata() {
        return security.metadata();
    }

    @Override
    public Credentials credentials() {
        return security.credentials();
    }

    @Override
    public CompletionStage<ApiMessage> ask(ApiMessage request) {
        return ask(parts ->
                parts.channels.forward().ask(request, config.requestTimeoutMs()).thenApply(AbstractResponse::data));
    }

    @Override
    public CompletionStage<ApiMessage> forward(RequestHeader header, ApiMessage body, Caller caller) {
        return ask(parts -> parts.forwardedRequests.forward(header, body, caller));
    }

    @Override
    public BrokerLifecycle lifecycle() {
        Running parts = parts();
        if (parts == null) {
            throw notRunning();
        }
        BrokerSession session = parts.session;
        if (session == null) {
            throw new IllegalStateException("node " + settings.nodeId() + " is no broker");
        }
        return session;
    }

    private long brokerEpoch() {
        Running parts = parts();
        return parts == null || parts.session == null ? -1 : parts.session.brokerEpoch();
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        return ask(parts -> parts.producerIds.allocate());
    }

    @Override
    public CompletionStage<InSyncReplicasAnswer> alterPartition(IsrChangeRequest proposal) {
        return ask(parts -> parts.isrProposals.propose(proposal));
    }

    @Override
    public CompletionStage<Void> assignReplicaToDirectory(Uuid topicId, int partition, Uuid directoryId) {
        return ask(parts -> parts.directories.assign(topicId, partition, directoryId));
    }

    @Override
    public CompletionStage<Void> holdReplica(Uuid topicId, int partition) {
        return ask(parts -> parts.directories.hold(topicId, partition));
    }

    @Override
    public void releaseReplica(Uuid topicId, int partition) {
        Running parts = parts();
        if (parts != null) {
            parts.directories.release(topicId, partition);
        }
    }

    @Override
    public void renewCertificates(Map<String, ?> listenerSettings) {
        Running parts = parts();
        if (parts != null) {
            parts.clients.renewCertificates(listenerSettings);
        }
    }

    @Override
    public synchronized void leaveQuorum() {
        endSession(QuorumNode::leave);
    }

    @Override
    public synchronized void abandonQuorum() {
        endSession(QuorumNode::dropOut);
    }

    private void endSession(Consumer<QuorumNode> leave) {
        Running parts = parts();
        if (parts == null) {
            return;
        }
        faults.expectNone();
        if (parts.session != null) {
            parts.session.close();
        }
        leave.accept(parts.quorum);
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        running.completeExceptionally(notRunning());
        Running parts = parts();
        if (parts != null) {
            leaveQuorum();
            parts.channels.close();
            parts.rollCall.close();
            parts.quorum.closeChannel();
            if (parts.controller != null) {
                parts.controller.beginShutdown();
            }
            parts.feed.close();
            if (parts.controller != null) {
                parts.controller.close();
            }
            executor.runLast(() -> {
                parts.isrProposals.close();
                parts.directories.close();
            });
            parts.quorum.closeLog();
        }
        executor.close();
        security.close();
        if (quotaCallback != null) {
            quotaCallback.close();
        }
        metrics.close();
        controllerMetrics.shutdown();
    }

    private static ControlPlaneException notRunning() {
        return new ControlPlaneException(Reason.NOT_RUNNING, "the control plane is not running");
    }
}
