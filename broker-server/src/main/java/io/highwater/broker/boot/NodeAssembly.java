package io.highwater.broker.boot;

import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.BrokerVersions.FeatureRange;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.cluster.fencing.ControllerWatch;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.PluginSettings;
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
import io.highwater.broker.security.Certificates;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.MetadataMemory;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.SupportedFeatures;
import io.highwater.controlplane.boot.KRaftControlPlane;
import io.highwater.controlplane.monitoring.TelemetryExporters;
import io.highwater.scheduling.FatalErrors;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the parts that every node has, and adds to the steps of its start how to stop each of them. */
final class NodeAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAssembly.class);

    /** Max time for closing a socket, and for stopping the event loops. Then the stop goes on with its next step. */
    private static final long CLOSE_WAIT_MS = 10_000;

    private final BrokerConfig config;
    private final NodeHost host;
    private final StopRequest stopRequest;
    private final Waits waits;
    private final StartSteps steps;
    private final Readiness readiness;
    private volatile Supplier<List<String>> failedReporters = List::of;

    NodeAssembly(
            BrokerConfig config,
            NodeHost host,
            StopRequest stopRequest,
            Waits waits,
            StartSteps steps,
            Readiness readiness) {
        this.config = config;
        this.host = host;
        this.stopRequest = stopRequest;
        this.waits = waits;
        this.steps = steps;
        this.readiness = readiness;
    }

    /** A sentence for each metrics reporter that cannot start. */
    List<String> failedReporters() {
        return failedReporters.get();
    }

    NodeParts build(NodeSettings settings, NodeIdentity identity) {
        Vertx vertx = startVertx();
        Metrics metrics = new Metrics(config.nodeId(), Dialects.of(config.getList("highwater.metrics.dialects")));
        steps.done("metrics", metrics::close);
        LoopMetrics loops = new LoopMetrics(new EventLoops(vertx).executors());
        metrics.add(loops);
        metrics.addMeters(loops);
        StallMetrics stalls = new StallMetrics();
        metrics.addMeters(stalls);
        steps.done("the stall watch", StallWatch.watch(new StallLog(stalls))::run);
        KRaftControlPlane controlPlane = new KRaftControlPlane(
                settings, identity, stopRequest::byFault, host.peerAddresses(), host.authorizer());
        steps.done("the control plane", controlPlane::close);
        metrics.add(new ControlPlaneMetrics(controlPlane::measurements));
        metrics.add(new ClusterMetrics(config.nodeId(), controlPlane::image, controlPlane::isActiveController));
        NetworkContext network = NetworkSettings.context(config, metrics, controlPlane.authorizer(), host.clock());
        MemoryPool metadata = network.memory().pool(Pool.METADATA);
        controlPlane.limitBy(new MetadataMemory(metadata.maxBytes(), metadata.open(metadata)::resize));
        steps.done("long work", network.longWork()::close);
        Certificates certificates = new Certificates(config, host.clock());
        steps.done("updates of certificates", certificates::close);
        metrics.add(new CertificateMetrics(certificates::inUse, certificates::refused));
        ControllerCertificates.follow(config, certificates, controlPlane);
        LiveConfig live = new LiveConfig(config, host.clock());
        NetworkSettings.follow(live, network);
        certificates.follow(live);
        controlPlane.reconfigurablePlugins().forEach(plugin -> PluginSettings.follow(live, plugin));
        NodeParts node = new NodeParts(
                config,
                live,
                identity,
                vertx,
                metrics,
                network,
                controlPlane,
                certificates,
                new TelemetryExporters(),
                () -> versions(identity, controlPlane),
                host);
        failedReporters = PluginAssembly.start(node, controlPlane, steps)::failures;
        return node;
    }

    void openControllerListeners(NodeParts node, ReservedPorts held, boolean isDryRun) throws IOException {
        RequestRouter router = node.intercepted(
                ControllerRouter.of(node.configs(ListenerRole.CONTROLLER), node.versions(), watchBrokers(node)));
        for (ListenerEndpoint endpoint : config.controllerListeners()) {
            if (isDryRun) {
                OpenListener.secure(endpoint, config, router, node).close();
                continue;
            }
            OpenListener listener = OpenListener.of(endpoint, held.port(endpoint.name()), config, router, node);
            // Before the start, because a start that takes too long may still open the port.
            steps.done(
                    listener.toString(),
                    () -> listener.close(node.certificates(), waits, false),
                    () -> listener.close(node.certificates(), waits, true));
            held.release(endpoint.name());
            // The controller must go on, and fence this broker, while appends wait for a disk.
            waits.opening(
                    listener.toString(),
                    config.isBroker()
                            ? listener.startOn(EventLoops.withoutAppends(node.vertx()), node.certificates())
                            : listener.start(node.certificates()));
        }
    }

    private ControllerWatch watchBrokers(NodeParts node) {
        ControllerWatch watch = new ControllerWatch(node.vertx(), node.controlPlane(), config, node.clock());
        steps.done("the watch of the brokers", watch::close);
        readiness.conditions().add(watch::conditions);
        return watch;
    }

    private Vertx startVertx() {
        Vertx vertx = EventLoops.start();
        steps.done("the event loops", () -> awaitClosed("the event loops", vertx.close()));
        steps.done("the watch of the event loops", new EventLoops(vertx).watch(stopRequest::byBreakdown)::run);
        vertx.exceptionHandler(failure -> {
            FatalErrors.check(failure, stopRequest::byBreakdown);
            LOG.error("a task of an event loop has failed", failure);
        });
        if (LoggerFactory.getILoggerFactory().getClass().getName().endsWith("logback.classic.LoggerContext")) {
            steps.done("the watch of logged errors", LoggedErrors.watch()::run);
        }
        return vertx;
    }

    void awaitClosed(String what, Future<?> closed) throws IOException {
        waits.stopping(() -> what + " to close", closed.toCompletionStage(), CLOSE_WAIT_MS);
    }

    private static BrokerVersions versions(NodeIdentity identity, ControlPlane controlPlane) {
        long applied = controlPlane.progress().applied();
        ClusterImage image = controlPlane.image();
        Map<String, FeatureRange> supported = new HashMap<>();
        SupportedFeatures.RANGES.forEach(
                (name, range) -> supported.put(name, new FeatureRange(range.min(), range.max())));
        return new BrokerVersions(
                identity.clusterId(),
                identity.nodeId(),
                supported,
                controlPlane.finalizedFeatures(image),
                applied < 0 ? image.offset() : applied);
    }
}
