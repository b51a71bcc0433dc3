package io.highwater.broker.boot;

import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.BrokerVersions.FeatureRange;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.configs.DynamicConfigListener;
import io.highwater.broker.cluster.fencing.ControllerWatch;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.PluginSettings;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.CertificateMetrics;
import io.highwater.broker.metrics.ClusterMetrics;
import io.highwater.broker.metrics.ControlPlaneMetrics;
import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.LoopMetrics;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.StallMetrics;
import io.highwater.broker.metrics.watch.StallLog;
import io.highwater.broker.metrics.watch.StallWatch;
import io.highwater.broker.net.NetworkContext;
import io.highwater.broker.observe.http.HttpEndpoint;
import io.highwater.broker.peer.InterBrokerListenerField;
import io.highwater.broker.replicas.diskwatch.ControllerDiskWatch;
import io.highwater.broker.replicas.diskwatch.DiskWatch;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.thread.FatalErrors;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.BrokerLifecycle;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.MetadataMemory;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.SupportedFeatures;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.boot.KRaftControlPlane;
import io.highwater.controlplane.format.AskedControllers;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.controlplane.format.OtherControllers;
import io.highwater.controlplane.monitoring.TelemetryExporters;
import io.highwater.storage.codec.Codecs;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.wire.api.ListenerRole;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Formats the log directories of a new node, after it has looked for a quorum that exists already. */
public final class NodeFormatting {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFormatting.class);

    private NodeFormatting() {}

    /**
     * Formatted directories stay as they are.
     *
     * @param voters the first voters of a dynamic quorum; null if the user has named none
     */
    public static void format(BrokerConfig config, @Nullable InitialVoters voters) {
        NodeSettings settings =
                OfflineDirectories.of(Node.settings(config), true).usable();
        try {
            if (!NodeFormat.isFormatted(settings)) {
                DirectoryRights.require(settings.allDirectories());
                var unused = NodeFormat.formatForStart(
                        settings, config.getString(Broker.CLUSTER_ID), voters, otherControllers(config));
            }
        } catch (ControlPlaneException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }

    /** What a node with these settings can find out about other controllers before it is formatted. */
    public static OtherControllers otherControllers(BrokerConfig config) {
        return new AskedControllers(Node.settings(config), () -> listenForCallers(config));
    }

    /** Opens only the controller's listeners for a moment, and writes nothing. See {@link QuorumCallers}. */
    private static Optional<String> listenForCallers(BrokerConfig config) {
        QuorumCallers callers = new QuorumCallers();
        StopRequest stopRequest = new StopRequest();
        Waits waits = Broker.waits(config, stopRequest);
        StartSteps steps = new StartSteps(stopRequest, waits);
        NodeAssembly parts = new NodeAssembly(config, NodeHost.passing(callers), stopRequest, waits, steps, new Readiness());
        try {
            NodeIdentity nobody = new NodeIdentity(
                    Objects.requireNonNullElse(config.getString(Broker.CLUSTER_ID), ""),
                    config.nodeId(),
                    List.of(),
                    List.of(),
                    true);
            NodeParts node = parts.build(Node.settings(config), nobody);
            try (ReservedPorts held = ReservedPorts.of(config.controllerListeners())) {
                parts.openControllerListeners(node, held, false);
            }
            return callers.await();
        } catch (IOException | RuntimeException e) {
            // A directory can be formatted where the node cannot run.
            LOG.warn("cannot listen for other controllers, which would show that the quorum exists: {}", Reason.of(e));
            return Optional.empty();
        } finally {
            steps.undoQuietly();
        }
    }
}
