package io.highwater.broker.cluster.fencing;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.peer.HealthFields;
import io.highwater.broker.peer.Registrations;
import io.highwater.broker.time.LoopClock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.replication.health.ClusterHealth;
import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Reports;
import io.highwater.scheduling.Clock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Tells {@link ClusterHealth} of heartbeats and metadata, and passes complaints on to the brokers that they concern. */
public final class ControllerWatch implements AutoCloseable {
    /** On the active controller, and during an election. */
    private static final long TICK_MS = 200;

    /** On another controller. It must see each response of the active one, which come twice a second. */
    private static final long STANDBY_TICK_MS = 400;

    /** While this node is the only broker. */
    private static final long ALONE_TICK_MS = 5_000;

    private final Context context;
    private final ControlPlane controlPlane;
    private final Clock clock;
    private final BrokerConfig config;
    private final ClusterHealth health;

    /** Each is null if it is turned off. */
    private final @Nullable EarlyFencing fencing;

    private final @Nullable LeaderReturns returns;
    private volatile Reports reports = Reports.NONE;
    private volatile boolean closed;
    private volatile long tickMs = TICK_MS;
    private Runnable cancelTick = () -> {};

    /** Starts at once. */
    public ControllerWatch(Vertx vertx, ControlPlane controlPlane, BrokerConfig config, Clock clock) {
        this.context = vertx.getOrCreateContext();
        this.controlPlane = controlPlane;
        this.clock = clock;
        this.config = config;
        this.health =
                new ClusterHealth(config.getInt("broker.heartbeat.interval.ms"), LeaderReturns.firstWaitMs(config));
        this.fencing =
                EarlyFencing.isOn(config) ? new EarlyFencing(context, controlPlane, health, config, clock) : null;
        this.returns = config.getBoolean("auto.leader.rebalance.enable")
                ? new LeaderReturns(context, controlPlane, health, config, clock.monotonicMs())
                : null;
        context.runOnContext(started -> onTick());
    }

    /**
     * A BrokerHeartbeat request came in. Any thread; does not block.
     *
     * @return the controller's answer, with the reports of all brokers if one complains of the sender. Otherwise it has
     *     that of this node's broker, which the next controller needs if this node freezes
     */
    public Future<@Nullable ApiMessage> onHeartbeat(ApiRequest request, Future<@Nullable ApiMessage> answer) {
        BrokerHeartbeatRequestData heartbeat = (BrokerHeartbeatRequestData) request.body();
        int brokerId = heartbeat.brokerId();
        long brokerEpoch = heartbeat.brokerEpoch();
        HealthReport report = HealthFields.read(heartbeat.unknownTaggedFields(), brokerId);
        LeaderChangeField prepared = LeaderChangeField.read(heartbeat.unknownTaggedFields());
        context.runOnContext(onLoop -> note(brokerId, brokerEpoch, report, prepared));
        if (fencing != null) {
            fencing.onHeartbeat(request, answer);
        }
        return answer.map(body -> {
            if (nextTickMs() < tickMs) { // this controller has become active, or has a first other broker
                context.runOnContext(onLoop -> onTick());
            }
            Reports all = reports;
            if (body != null && report != null) {
                body.unknownTaggedFields()
                        .add(HealthFields.write(all.complainOf(brokerId) ? all : all.only(config.nodeId())));
            }
            LeaderChangeField question = returns == null || prepared == null || body == null
                    ? null
                    : returns.questionFor(brokerId, clock.monotonicMs());
            if (body != null && question != null) {
                body.unknownTaggedFields().add(question.write());
            }
            return body;
        });
    }

    /** See {@link EarlyFencing#onRegistrationRefused}. */
    public void onRegistrationRefused(ApiRequest request) {
        if (fencing != null) {
            fencing.onRegistrationRefused(request);
        }
    }

    /** See {@link EarlyFencing#conditions}. */
    public List<Condition> conditions() {
        return fencing == null ? List.of() : fencing.conditions();
    }

    private void note(
            int brokerId, long brokerEpoch, @Nullable HealthReport report, @Nullable LeaderChangeField prepared) {
        BrokerView broker = controlPlane.image().broker(brokerId);
        if (broker == null || broker.brokerEpoch() != brokerEpoch) {
            return;
        }
        if (returns != null) {
            returns.onHeartbeat(brokerId, prepared, clock.monotonicMs());
        }
        if (report == null) {
            health.onHeartbeat(brokerId, brokerEpoch, clock.monotonicMs());
        } else {
            health.onHeartbeat(brokerId, brokerEpoch, report, clock.monotonicMs());
            if (fencing != null) {
                fencing.onReport(brokerId, report);
            }
        }
    }

    private void onTick() {
        if (closed) {
            return;
        }
        tickMs = nextTickMs();
        cancelTick.run();
        cancelTick = new LoopClock(context.owner(), clock).after(tickMs, this::onTick);
        long nowMs = clock.monotonicMs();
        health.onBrokers(Registrations.of(controlPlane.image()), nowMs);
        reports = health.reports(nowMs);
        if (fencing != null
                && config.isBroker()
                && controlPlane.controllerId().isPresent()
                && !controlPlane.isActiveController()) {
            HealthFields.read(controlPlane.lifecycle().received()).byBroker().forEach(fencing::onReport);
        }
        if (fencing != null) {
            fencing.onTick(tickMs);
        }
        if (returns != null) {
            returns.onTick(nowMs);
        }
    }

    private long nextTickMs() {
        if (!controlPlane.isActiveController()) {
            boolean hasLeader = controlPlane
                    .lastLeaderContact()
                    .filter(last -> !last.hasEnded() && last.ageMs() < 2 * STANDBY_TICK_MS)
                    .isPresent();
            return hasLeader ? STANDBY_TICK_MS : TICK_MS;
        }
        ClusterImage image = controlPlane.image();
        return image.brokers().size() == 1 && image.broker(config.nodeId()) != null ? ALONE_TICK_MS : TICK_MS;
    }

    /** Any thread; does not block. */
    @Override
    public void close() {
        closed = true;
        if (fencing != null) {
            fencing.close();
        }
    }
}
