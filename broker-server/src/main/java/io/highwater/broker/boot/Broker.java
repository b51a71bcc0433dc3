package io.highwater.broker.boot;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.configs.DynamicConfigListener;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.observe.http.HttpEndpoint;
import io.highwater.broker.peer.InterBrokerListenerField;
import io.highwater.broker.replicas.diskwatch.ControllerDiskWatch;
import io.highwater.broker.replicas.diskwatch.DiskWatch;
import io.highwater.controlplane.BrokerLifecycle;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.FatalErrors;
import io.highwater.scheduling.Stopwatch;
import io.highwater.storage.codec.Codecs;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.LogDirectory;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node: a broker, a controller or both. It reserves ports and directories before it writes anything, starts the
 * controller before the broker registers there, and opens the logs before the listeners for clients. It stops in the
 * reverse order. There is no static state, so several nodes can run in one JVM. Used by one thread at a time, except
 * for the getters.
 */
public final class Broker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    static final String CLUSTER_ID = "highwater.cluster.id";

    /** Max time that a stop waits for the response to this broker's registration. */
    private static final long REGISTRATION_WAIT_MS = 2_000;

    /** The codec zstd needs half a second to load. That should delay neither a start nor a later request. */
    private static final long CODECS_AFTER_MS = 5_000;

    private final BrokerConfig config;
    private final String origin;
    private final StopRequest stopRequest;
    private final boolean isDryRun;
    private final Waits waits;
    private final StartSteps steps;
    private final NodeAssembly parts;
    private final @Nullable Preparation preparation;
    private final Readiness readiness = new Readiness();
    private final Map<String, Integer> ports = new LinkedHashMap<>();

    private @Nullable NodeInspection inside;
    private volatile boolean isNew;

    private Broker(BrokerConfig config, String origin, StopRequest stopRequest, NodeHost host, boolean isDryRun) {
        this.config = config;
        this.isDryRun = isDryRun;
        this.preparation = host.preparation();
        this.origin = origin;
        this.stopRequest = stopRequest;
        this.waits = waits(config, stopRequest, host.clock());
        this.steps = new StartSteps(stopRequest, waits);
        this.parts = new NodeAssembly(config, host, stopRequest, waits, steps, readiness);
    }

    static Waits waits(BrokerConfig config, StopRequest stopRequest, Clock clock) {
        return new Waits(stopRequest, config.getLong("server.max.startup.time.ms"), clock::monotonicMs, LOG::info);
    }

    /**
     * Starts a node and returns when it is ready.
     *
     * @param origin describes where the settings come from
     * @param stopRequest checked during the start; afterwards the caller has to stop the node. Only after a breakdown it stops by itself
     * @throws StartRefusedException if it cannot start, or if a stop is requested during the start; then everything has
     *     been stopped again
     */
    public static Broker start(BrokerConfig config, String origin, StopRequest stopRequest) {
        return started(new Broker(config, origin, stopRequest, NodeHost.PLAIN, false));
    }

    /** Like {@link #start(BrokerConfig, String, StopRequest)}, with what the program that runs the node adds. */
    public static Broker start(BrokerConfig config, String origin, StopRequest stopRequest, NodeHost host) {
        return started(new Broker(config, origin, stopRequest, host, false));
    }

    /**
     * Like {@link #start(BrokerConfig, String, StopRequest)}, for a test in the same JVM.
     *
     * @param testHooks lets the test intervene
     */
    public static Broker start(BrokerConfig config, String origin, StopRequest stopRequest, TestHooks testHooks) {
        return start(config, origin, stopRequest, NodeHost.ofTest(testHooks, null));
    }

    /**
     * A start that opens no port and calls no other node, and is undone at once. It writes to its log directories.
     *
     * @return a sentence for each metrics reporter that cannot start
     */
    static List<String> dryRun(BrokerConfig config) {
        Broker broker = started(new Broker(config, "a dry run", new StopRequest(), NodeHost.PLAIN, true));
        List<String> failed = broker.parts.failedReporters();
        broker.steps.undoQuietly();
        return failed;
    }

    private static Broker started(Broker broker) {
        boolean started = false;
        Runnable unbind = FatalErrors.bindThread(broker.stopRequest::byBreakdown);
        try {
            broker.start();
            started = true;
            var unused = broker.stopRequest.breakdown().thenRunAsync(broker::kill, StartSteps::runAside);
            return broker;
        } catch (ControlPlaneException | InvalidSettingException | DirectoryRefusedException | IOException e) {
            throw StartRefusedException.of(e);
        } catch (RuntimeException | LinkageError e) {
            if (e instanceof KafkaException || PluginFailure.missingClass(e) != null) {
                throw StartRefusedException.of(e);
            }
            throw e;
        } finally {
            unbind.run();
            if (!started) {
                broker.readiness.setNotReady("it is stopping");
                broker.steps.undoQuietly();
            }
        }
    }

    /**
     * Formats the log directories of a new node, like {@code highwater format}. Formatted directories stay as they are.
     * The caller vouches for static voters: the others are not asked.
     *
     * @throws StartRefusedException if this fails
     */
    public static void format(BrokerConfig config) {
        format(config, config.quorumVoters().isEmpty() ? null : InitialVoters.joining());
    }

    /**
     * The same with the first voters of a dynamic quorum.
     *
     * @param voters null if the user has named none
     */
    public static void format(BrokerConfig config, @Nullable InitialVoters voters) {
        NodeFormatting.format(config, voters);
    }

    /** Whether this start has formatted the log directories. */
    public boolean isNew() {
        return isNew;
    }

    /** The ports by listener name, and the HTTP port with the name {@code highwater.http.port}. */
    public Map<String, Integer> ports() {
        return ports;
    }

    /** Whether the node has broken down, and stops or has stopped by itself. */
    public boolean isBroken() {
        return stopRequest.isBroken();
    }

    /** Stops the node. Failures are logged. Blocks. Idempotent. */
    public void stop() {
        readiness.setNotReady("it is stopping");
        steps.undo();
    }

    /**
     * Simulates a crash of the process, for tests: connections are reset, and no checkpoints are written. Data that
     * were written to files are there at the next start. Blocks until everything has ended.
     */
    public void kill() {
        readiness.setNotReady("it was killed");
        steps.abandon();
    }

    /**
     * Registers this node's metrics in the registry of the program that runs it, until the node stops. They have the
     * tag {@code broker}, so several brokers can share a registry.
     */
    public void addMetersTo(MeterRegistry registry) {
        inside().addMetersTo(registry);
    }

    /** The state of the node, for tests in the same JVM. */
    public NodeInspection inside() {
        NodeInspection view = inside;
        if (view == null) {
            throw new IllegalStateException("it has not started");
        }
        return view;
    }

    private void start() throws DirectoryRefusedException, IOException {
        Stopwatch starting = new Stopwatch();
        try (ReservedPorts held = isDryRun ? ReservedPorts.of(List.of()) : ReservedPorts.of(config)) {
            ports.putAll(held.byListener());
            OfflineDirectories offline = OfflineDirectories.of(Node.settings(config, ports), false);
            NodeSettings settings = offline.usable();
            DiskRoom.check(settings.allDirectories(), DiskRoom.LEAST_BYTES);
            StartChecks.requireDirectories(config, settings).forEach(LOG::info);
            List<LogDirectory> directories = openDirectories(settings.logDirectories());
            Codecs.loadIfInDoubt(settings.logDirectories());
            NodeIdentity identity = NodeFormat.readOrFormat(settings, config.getString(CLUSTER_ID));
            for (LogDirectory directory : directories) {
                directory.refreshIdentity();
            }
            offline.remember();
            offline.sentences().forEach(LOG::error);
            NodeParts node =
                    parts.build(settings, identity.without(offline.causes().keySet()));
            StatusAssembly status = new StatusAssembly(node, steps, readiness);
            status.showNotLoaded(() -> Stream.concat(Codecs.failures().stream(), parts.failedReporters().stream())
                    .toList());
            startHttp(status, held);

            ControlPlane controlPlane = node.controlPlane();
            if (config.isController()) {
                parts.openControllerListeners(node, held, isDryRun);
            }
            if (isDryRun) {
                finishDryRun(node, status);
                return;
            }
            controlPlane.start();
            steps.done("being in the quorum", controlPlane::leaveQuorum, controlPlane::abandonQuorum);
            inside = new NodeInspection(node, partition -> null, Future::succeededFuture, faults -> {}, () -> true);
            if (config.isBroker()) {
                startBroker(node, status, directories, held);
            } else {
                startOnlyController(node);
            }
            readiness.setReady();
            if (Codecs.areInstalled()) {
                node.timers()
                        .after(
                                CODECS_AFTER_MS,
                                () -> StartSteps.runAside(() -> Codecs.loadAll(settings.logDirectories())));
            }
            String otlpUrl = config.getString("highwater.metrics.otlp.url");
            if (otlpUrl != null) {
                node.metrics().sendMetersTo(otlpUrl);
            }
            isNew = node.identity().newlyFormatted();
            new StartupSummary(config, origin, node.identity(), ports).log(starting.elapsedMs(), node.clock());
            node.certificates()
                    .everyDay(now -> SecurityWarnings.ofCertificates(
                                    now, node.clock().now())
                            .forEach(LOG::warn));
        }
    }

    /** Creates the parts that a start creates while it waits for the quorum. */
    private void finishDryRun(NodeParts node, StatusAssembly status) {
        node.controlPlane().dryRun();
        if (config.isBroker()) {
            RequestRouter router = new BrokerAssembly(node, status, steps, stopRequest).clientRouter();
            config.brokerListeners()
                    .forEach(each ->
                            OpenListener.secure(each, config, router, node).close());
        }
    }

    private void startOnlyController(NodeParts node) {
        var unused = node.controlPlane().listen(new DynamicConfigListener(node.live()));
        ControllerDiskWatch diskWatch = new ControllerDiskWatch(config.metadataLogDir(), node.clock());
        steps.done("the watch of the disk", diskWatch::close);
        node.metrics().disk().watchDisks(() -> List.of(diskWatch.disk()));
        readiness.conditions().add(() -> DiskWatch.conditions(List.of(diskWatch.disk())));
        readiness.addWait(
                Cause.METADATA_BEHIND, "this controller's copy of the metadata", node.controlPlane()::whyBehind);
    }

    private void startBroker(NodeParts node, StatusAssembly status, List<LogDirectory> directories, ReservedPorts held)
            throws IOException {
        BrokerAssembly broker = new BrokerAssembly(node, status, steps, stopRequest);
        BrokerLifecycle lifecycle = node.controlPlane().lifecycle();
        if (config.advertisedBrokerListeners().size() > 1) {
            lifecycle.attach(InterBrokerListenerField.write(config.interBrokerListenerName()));
        }
        long previousEpoch = broker.follow(directories);
        steps.done("opening the logs", broker::cancelLoading);
        readiness.setNotReady("it is looking for its controller");
        CompletionStage<Long> registered = lifecycle.register(previousEpoch);
        steps.done("the registration", () -> awaitEpoch(registered, previousEpoch), () -> {});
        waits.starting(
                () -> "a controller to register this broker within initial.broker.registration.timeout.ms", registered);
        waits.starting(
                () -> "the metadata log to be read from offset %d to %d"
                        .formatted(node.controlPlane().image().offset(), lifecycle.brokerEpoch()),
                lifecycle.caughtUp());
        readiness.setNotReady(() -> "it is opening its logs: " + broker.loadProgress());
        waits.starting(() -> "the logs to open", broker.loaded().toCompletionStage());
        TopicGate gate = preparation != null && preparation.beforeListeners(starting(node, broker))
                ? new TopicGate(node.clock())
                : null;
        BrokerListeners listeners = new BrokerListeners(
                node, node.intercepted(broker.clientRouter(), gate, status.interceptor()), waits, status::onListeners);
        steps.done("the listeners", () -> listeners.closeAll(false), () -> listeners.closeAll(true));
        listeners.start(held);
        broker.healthWatch().start(listeners::turnClientsAway, listeners::disconnectClients);
        readiness.setNotReady("the controller has not unfenced it yet");
        // This is undone first: while leaderships move to other brokers, the listeners still tell clients about it.
        steps.done("leading partitions", broker.controlledShutdown(waits)::run, () -> {});
        waits.starting(() -> "the controller to unfence this broker", lifecycle.readyToUnfence());
        if (preparation != null) {
            preparation.beforeReady(starting(node, broker));
        }
        if (gate != null) {
            waits.starting(
                    () -> "the new partitions to open",
                    broker.partitionsApplied().toCompletionStage());
            gate.open();
        }
        inside = new NodeInspection(
                node, broker::partition, broker::partitionsApplied, broker::setDiskFaults, broker::isIdle);
        readiness.addWait(
                Cause.BROKER_FENCED,
                "this broker's session with the controller",
                () -> lifecycle.fenced() ? "the controller has fenced it" : null);
    }

    private StartingBroker starting(NodeParts node, BrokerAssembly broker) {
        return new StartingBroker(node, broker.stateLimit(), waits, readiness);
    }

    /**
     * Waits for the response to a registration that the controller may have accepted already. The controller counts a
     * stop as clean only if the marker has the epoch of the last registration.
     */
    private void awaitEpoch(CompletionStage<Long> registered, long previousEpoch) {
        try {
            if (previousEpoch >= 0) {
                waits.stopping(
                        () -> "the registration", registered.exceptionally(refused -> -1L), REGISTRATION_WAIT_MS);
            }
        } catch (IOException e) {
            LOG.info("stopping without a registration: {}", Reason.of(e));
        }
    }

    private List<LogDirectory> openDirectories(List<Path> paths) throws DirectoryRefusedException {
        List<LogDirectory> directories = LogDirectory.openAll(paths, config.nodeId(), config.getString(CLUSTER_ID));
        for (LogDirectory directory : directories) {
            steps.add("use of " + directory, directory::close);
        }
        stopRequest.checkWhileStarting();
        return directories;
    }

    private void startHttp(StatusAssembly status, ReservedPorts held) throws IOException {
        if (config.http().port() >= 0) {
            HttpEndpoint http =
                    status.http(() -> stopRequest.fault() == null ? readiness.reasonNotReady() : "it is stopping");
            http.failHealthWhile(stopRequest::fault);
            if (isDryRun) {
                http.dryRun();
                return;
            }
            // If the start ends during this wait, the port is closed with the event loops.
            waits.opening(
                    "the HTTP port",
                    http.start(status.httpContext(), config.http().host(), held.release(ReservedPorts.HTTP)));
            steps.done("HTTP", () -> parts.awaitClosed("the HTTP port", http.close()));
        }
    }
}
