package io.highwater.broker.cluster.fencing;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.peer.Copies;
import io.highwater.broker.peer.InterBrokerListenerField;
import io.highwater.broker.time.LoopClock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.replication.health.ClusterHealth;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.FailureDetector;
import io.highwater.replication.health.FencingEffect;
import io.highwater.replication.health.FencingEffect.ConnectTo;
import io.highwater.replication.health.FencingEffect.Dismiss;
import io.highwater.replication.health.FencingEffect.EndSession;
import io.highwater.replication.health.FencingEffect.Fence;
import io.highwater.replication.health.FencingEffect.Outcome;
import io.highwater.replication.health.FencingSettings;
import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.SuspicionCause;
import io.highwater.scheduling.Clock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what {@link FailureDetector} decides: connects to listeners, asks the controller to fence brokers, and logs it.
 * Everything runs on one event loop, and nothing blocks; calls from other threads are passed to it.
 */
final class EarlyFencing implements AutoCloseable, FencingEffect.Performer {
    /** If a tick comes so late, this process was paused. */
    private static final long OWN_PAUSE_FROM_MS = 800;

    private static final String GRACE_MS = "highwater.controller.disconnect.grace.ms";
    private static final Logger LOG = LoggerFactory.getLogger(EarlyFencing.class);

    private final Vertx vertx;
    private final Context context;
    private final ControlPlane controlPlane;
    private final ClusterHealth health;
    private final BrokerConfig config;
    private final Clock clock;
    private final BrokerProbes probes;
    private final FailureDetector detector;
    private final UnansweredHeartbeats unanswered = new UnansweredHeartbeats();
    private Runnable cancelCheck = () -> {};
    private long lastCheckMs;
    private long tickMs;
    private boolean closed;

    /** @param health is used on {@code context} */
    EarlyFencing(Context context, ControlPlane controlPlane, ClusterHealth health, BrokerConfig config, Clock clock) {
        this.vertx = context.owner();
        this.context = context;
        this.controlPlane = controlPlane;
        this.health = health;
        this.config = config;
        this.clock = clock;
        this.probes = new BrokerProbes(context, config, clock);
        this.detector = new FailureDetector(new FencingSettings(
                config.nodeId(),
                config.getLong(GRACE_MS),
                config.getInt("broker.heartbeat.interval.ms"),
                config.getInt("broker.session.timeout.ms")));
        this.lastCheckMs = clock.monotonicMs();
    }

    static boolean isOn(BrokerConfig config) {
        return config.getLong(GRACE_MS) >= 0;
    }

    /** A BrokerHeartbeat request came in. Any thread; does not block. */
    void onHeartbeat(ApiRequest request, Future<?> answer) {
        BrokerHeartbeatRequestData heartbeat = (BrokerHeartbeatRequestData) request.body();
        int brokerId = heartbeat.brokerId();
        long brokerEpoch = heartbeat.brokerEpoch();
        Client client = request.client();
        String listener = InterBrokerListenerField.read(heartbeat.unknownTaggedFields());
        context.runOnContext(onLoop -> {
            unanswered.onArrived(clock.monotonicMs());
            answer.onComplete(done -> context.runOnContext(back -> unanswered.onAnswered(clock.monotonicMs())));
            handleHeartbeat(brokerId, brokerEpoch, listener, client);
        });
    }

    /** See {@link FailureDetector#onReport}. On the event loop. */
    void onReport(int brokerId, HealthReport report) {
        detector.onReport(brokerId, report);
    }

    private void handleHeartbeat(int brokerId, long brokerEpoch, @Nullable String listener, Client client) {
        BrokerView broker = controlPlane.image().broker(brokerId);
        if (broker == null || broker.brokerEpoch() != brokerEpoch) {
            return;
        }
        String connectionId = client.connectionId();
        boolean known = detector.isLatestConnection(brokerId, connectionId);
        perform(detector.onHeartbeat(brokerId, brokerEpoch, connectionId, clock.monotonicMs()));
        ProbedListeners listeners = probes.of(broker);
        if (listeners.onHeartbeat(listener)) {
            detector.onListenerChanged(brokerId, clock.monotonicMs());
        }
        if (!known) {
            client.closed()
                    .onComplete(ended -> context.runOnContext(onLoop -> {
                        if (ended.succeeded()) {
                            if (detector.isLatestConnection(brokerId, connectionId)) {
                                listeners.onClosed();
                            }
                            detector.onConnectionEnded(brokerId, connectionId, clock.monotonicMs());
                        } else {
                            detector.onConnectionBroke(brokerId, connectionId);
                        }
                        check();
                    }));
        }
    }

    /**
     * The controller refused a BrokerRegistration request, because that broker has a session. Any thread; does not
     * block.
     */
    void onRegistrationRefused(ApiRequest request) {
        BrokerRegistrationRequestData registration = (BrokerRegistrationRequestData) request.body();
        context.runOnContext(onLoop -> {
            BrokerView registered = controlPlane.image().broker(registration.brokerId());
            if (registered != null
                    && !registered.incarnationId().equals(registration.incarnationId())
                    && !registered.directories().isEmpty()
                    && registration.logDirs().containsAll(registered.directories())) {
                detector.onReplacementRefused(registered.id(), registered.brokerEpoch(), clock.monotonicMs());
                check();
            }
        });
    }

    /** Looks for missing heartbeats, and whether this controller has become the active one. On the event loop. */
    void onTick(long nextTickMs) {
        check();
        probes.onTick(controlPlane.image(), controlPlane.activeController());
        tickMs = nextTickMs;
        scheduleCheck();
    }

    /** What keeps this controller from fencing a crashed broker early. Any thread. */
    List<Condition> conditions() {
        return probes.conditions();
    }

    private void check() {
        if (closed) {
            return;
        }
        long nowMs = clock.monotonicMs();
        if (nowMs - lastCheckMs > tickMs + OWN_PAUSE_FROM_MS || unanswered.isStalled(nowMs)) {
            detector.onOwnPause(nowMs - lastCheckMs, nowMs);
        }
        lastCheckMs = nowMs;
        controlPlane
                .lastLeaderContact()
                .ifPresent(last -> detector.onLeaderContact(last.nodeId(), nowMs - last.ageMs(), last.hasEnded()));
        perform(detector.onCheck(
                controlPlane.isActiveController(),
                unfenced(),
                id -> health.mayFenceSilent(id, () -> inSyncOn(id), nowMs),
                nowMs));
        scheduleCheck();
    }

    private void scheduleCheck() {
        cancelCheck.run();
        long dueMs = Math.min(detector.nextAttemptMs(), detector.nextFencingMs()) - clock.monotonicMs();
        if (dueMs < tickMs) {
            cancelCheck = new LoopClock(vertx, clock).after(Math.max(1, dueMs), this::check);
        }
    }

    private Map<Integer, Long> unfenced() {
        Map<Integer, Long> epochs = new HashMap<>();
        for (BrokerView broker : controlPlane.image().brokers()) {
            if (broker.active()) {
                epochs.put(broker.id(), broker.brokerEpoch());
            }
        }
        return epochs;
    }

    private Stream<Copy> inSyncOn(int brokerId) {
        ClusterImage image = controlPlane.image();
        TopicSettings topics = new TopicSettings(config::value);
        return StreamSupport.stream(image.topics().spliterator(), false).flatMap(topic -> {
            int minInSync = topics.minInsyncReplicas(image, topic.name());
            return topic.partitions().stream()
                    .filter(partition -> partition.inSyncReplicas().contains(brokerId))
                    .map(partition -> Copies.of(brokerId, partition, minInSync, true, false));
        });
    }

    private void perform(List<FencingEffect> effects) {
        effects.forEach(effect -> effect.performBy(this));
    }

    @Override
    public void perform(ConnectTo connectTo) {
        BrokerView broker = controlPlane.image().broker(connectTo.brokerId());
        Future<Outcome> outcome = broker == null ? Future.succeededFuture(Outcome.UNCLEAR) : probes.connect(broker);
        outcome.onComplete(connectResult -> context.runOnContext(onLoop -> {
            perform(detector.onConnectResult(
                    connectTo,
                    connectResult.succeeded() ? connectResult.result() : Outcome.UNCLEAR,
                    clock.monotonicMs()));
            check();
        }));
    }

    @Override
    public void perform(Fence fence) {
        BrokerView broker = controlPlane.image().broker(fence.brokerId());
        String since = fence.cause().sentence(fence.causeAgeMs());
        String cause = broker == null ? since : since + evidence(fence, probes.of(broker));
        if (broker != null) {
            probes.of(broker).onFenced();
        }
        Future.fromCompletionStage(controlPlane.fence(fence.brokerId(), fence.brokerEpoch()), context)
                .onSuccess(done -> {
                    LOG.info(
                            "Broker {} is fenced: {}; its session would have lasted {} ms more",
                            fence.brokerId(),
                            cause,
                            fence.sessionLeftMs());
                    detector.onFenced(fence);
                    check();
                })
                .onFailure(failure -> {
                    LOG.info("Broker {} is not fenced although {}: {}", fence.brokerId(), cause, failure.toString());
                    detector.onFencingFailed(fence, clock.monotonicMs());
                });
    }

    @Override
    public void perform(EndSession endSession) {
        controlPlane.endSession(endSession.brokerId(), endSession.brokerEpoch());
    }

    @Override
    public void perform(Dismiss dismiss) {
        LOG.debug(
                "Broker {} is not fenced before its session ends, suspected because of {}: {}",
                dismiss.brokerId(),
                dismiss.cause(),
                dismiss.reason());
    }

    private static String evidence(Fence fence, ProbedListeners listeners) {
        if (fence.cause() != SuspicionCause.FROZEN) {
            return " and " + listeners.addresses() + (listeners.deciding().size() > 1 ? " refuse" : " refuses")
                    + " connections";
        }
        return listeners.acceptsAfterClose()
                ? " (its connection had ended, but its address still accepted new ones: a proxy or load balancer in"
                        + " front of the inter-broker listener delays the failover)"
                : "";
    }

    /** Stops the checks and ignores pending connection attempts. Any thread; does not block. */
    @Override
    public void close() {
        context.runOnContext(onLoop -> {
            closed = true;
            cancelCheck.run();
        });
        probes.close();
    }
}
