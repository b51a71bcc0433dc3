package io.highwater.broker.cluster.fencing;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.peer.ListenerProbe;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.health.FencingEffect.Outcome;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Endpoint;
import org.jspecify.annotations.Nullable;

/** Connects to the listeners that {@link ProbedListeners} chooses for each broker. Used on one event loop. */
final class BrokerProbes implements AutoCloseable {
    /** For a listener that has never accepted a connection. A firewall that drops packets must not delay the result. */
    private static final long OPTIONAL_WAIT_MS = 100;

    /** The time that the fencing of a broker may take after its session has expired. */
    private static final long FENCING_MS = 3_000;

    private final Context context;
    private final Clock clock;
    private final ListenerProbe probe;
    private final boolean isOnBroker;
    private final @Nullable String configured;
    private final long sessionTimeoutMs;
    private final Map<Integer, ProbedListeners> brokers = new TreeMap<>();
    private int lastController = QuorumState.NONE;

    /** Until then, a broker that is not fenced may be dead, because each new active controller renews all sessions. */
    private long deadFencedAtMs;

    private volatile List<Condition> conditions = List.of();

    BrokerProbes(Context context, BrokerConfig config, Clock clock) {
        this.context = context;
        this.clock = clock;
        this.probe = new ListenerProbe(context.owner());
        this.isOnBroker = config.isBroker();
        this.sessionTimeoutMs = config.getInt("broker.session.timeout.ms");
        // The default name is only a guess on a dedicated controller: PLAINTEXT may be the listener for outside
        // clients.
        boolean isSet = config.isSet("inter.broker.listener.name") || config.isSet("security.inter.broker.protocol");
        this.configured = isOnBroker || isSet ? config.interBrokerListenerName() : null;
    }

    ProbedListeners of(BrokerView broker) {
        ProbedListeners listeners = brokers.get(broker.id());
        if (listeners == null || !listeners.isOf(broker)) {
            listeners = new ProbedListeners(broker, configured, isOnBroker);
            brokers.put(broker.id(), listeners);
        }
        return listeners;
    }

    /** Never fails, and completes on the event loop. */
    Future<Outcome> connect(BrokerView broker) {
        ProbedListeners listeners = of(broker);
        Map<String, Future<Outcome>> attempts = new HashMap<>();
        for (String name : listeners.toProbe()) {
            Endpoint endpoint = listeners.endpoint(name);
            Future<Outcome> attempt = probe.connect(endpoint.host(), endpoint.port());
            attempts.put(
                    name,
                    listeners.isOptional(name) ? attempt.timeout(OPTIONAL_WAIT_MS, TimeUnit.MILLISECONDS) : attempt);
        }
        Promise<Outcome> outcome = Promise.promise();
        Future.join(List.copyOf(attempts.values()))
                .onComplete(all -> context.runOnContext(onLoop -> {
                    Map<String, Outcome> results = new HashMap<>();
                    attempts.forEach(
                            (name, each) -> results.put(name, each.failed() ? Outcome.UNCLEAR : each.result()));
                    outcome.complete(listeners.onResults(results, clock.monotonicMs()));
                }));
        return outcome.future();
    }

    /** Forgets former registrations, and updates {@link #conditions}. */
    void onTick(ClusterImage image, int activeController) {
        brokers.entrySet().removeIf(each -> !each.getValue().isOf(image.broker(each.getKey())));
        long nowMs = clock.monotonicMs();
        if (activeController == QuorumState.NONE || activeController != lastController) {
            lastController = activeController;
            deadFencedAtMs = nowMs + sessionTimeoutMs + FENCING_MS;
        }
        List<String> unreachable = new ArrayList<>();
        brokers.forEach((id, listeners) -> {
            BrokerView broker = image.broker(id);
            if (listeners.isUnreachable() && broker != null && broker.active()) {
                unreachable.add("broker " + id + " (" + Phrases.cut(Phrases.printable(listeners.addresses())) + ")");
            }
        });
        conditions = unreachable.isEmpty() || nowMs < deadFencedAtMs
                ? List.of()
                : List.of(Condition.trouble(
                        Cause.FAILOVER_SLOW,
                        "the listeners of other brokers",
                        "it cannot connect to " + Phrases.list(unreachable)
                                + ", so as the active controller it would notice a crash only after seconds",
                        "Let the controllers reach the advertised address of each broker's inter-broker listener."));
    }

    /** Any thread. */
    List<Condition> conditions() {
        return conditions;
    }

    /** Any thread; does not block. */
    @Override
    public void close() {
        probe.close();
    }
}
