package io.highwater.replication.health;

import io.highwater.replication.health.FencingEffect.ConnectTo;
import io.highwater.replication.health.FencingEffect.Dismiss;
import io.highwater.replication.health.FencingEffect.EndSession;
import io.highwater.replication.health.FencingEffect.Fence;
import io.highwater.replication.health.FencingEffect.Outcome;
import io.highwater.replication.health.WatchedBroker.Suspicion;
import io.highwater.replication.health.WatchedBroker.Writes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Finds brokers that are dead or silent although their sessions have not timed out. A broker is suspected when it closes
 * the connection of its heartbeats, or when this controller has just become the active one. It is dead if its listener,
 * which has accepted a connection before, refuses {@value #REFUSALS} in a row and no heartbeat comes in between. Refusals
 * alone prove nothing: a firewall sends them too.
 *
 * <p>A broker is also suspected when another process with the same log directories wants to register in its place. Then
 * its listener need not have accepted a connection before: after a power failure of the whole cluster, no controller
 * has ever connected to the registered process. But the connection of its heartbeats must be closed, and it must have
 * missed one, because the other process may have a copy of the directories.
 *
 * <p>A broker that has been silent for much longer than usual may be alive. {@link ClusterHealth} decides about it, but
 * only if the broker has reported that it acknowledges no record before its followers have it; see
 * {@link UnreplicatedWrites}. Any other broker keeps its session, as in Kafka.
 *
 * <p>The next heartbeat undoes a wrong fencing, but nothing undoes the registration of another process. So a session
 * ends early only under the same two conditions.
 *
 * <p>Without an early end, a quick restart would wait for its own old session, even after a clean shutdown. So a
 * session also ends after a clean shutdown. The price: a live broker that has no connection to the active controller,
 * is fenced and misses a heartbeat cannot be told from a dead one. A process on a copy of its disk, which may lack
 * acknowledged records, can replace it then, some seconds earlier than with Kafka.
 *
 * <p>For one thread.
 */
public final class FailureDetector {
    /** The number of refused connections in a row after which a broker is dead. */
    static final int REFUSALS = 2;

    /**
     * On a busy machine, the listener of a dying process can close long after its connections. A live broker sends a
     * heartbeat before these attempts end.
     */
    static final int MAX_ATTEMPTS = 10;

    /** More attempts have to wait. */
    static final int MAX_ATTEMPTS_AT_ONCE = 8;

    /** Time until the next question about a silent broker that was spared. */
    private static final long WEIGH_AGAIN_MS = 200;

    /**
     * Time between two checks of a broker that another process wants to replace; that process asks several times a
     * second.
     */
    static final long REPLACEMENT_CHECK_INTERVAL_MS = 1_000;

    /** Time between two attempts to connect to a broker for the first time. */
    static final long FIRST_CONTACT_RETRY_MS = 10_000;

    /** A former controller that was silent for so long has neither resigned nor ended its connections. */
    private static final long HANGS_FROM_MS = 1_500;

    /** For so long after that, the other brokers may still wait for its responses, also after a heartbeat to this one. */
    private static final long SEARCH_MS = 9_000;

    /** No deadline. */
    public static final long NEVER = Long.MAX_VALUE;

    private final FencingSettings settings;
    private final Map<Integer, WatchedBroker> brokers = new HashMap<>();
    private boolean active;
    private int runningAttempts;
    private long lastAttemptNumber;
    private int lastLeaderId = -1;
    private boolean hasLeaderEnded;

    /** Since when this node has waited for {@link #lastLeaderId}, while it was neither paused nor active itself. */
    private long leaderSilentFromMs = Long.MIN_VALUE;

    public FailureDetector(FencingSettings settings) {
        this.settings = settings;
    }

    /** A heartbeat came in, with the broker epoch of the latest metadata. */
    public List<FencingEffect> onHeartbeat(int brokerId, long brokerEpoch, String connectionId, long nowMs) {

        WatchedBroker broker = watched(brokerId, brokerEpoch, nowMs);
        broker.connectionId = connectionId;
        broker.hasClosed = false;
        broker.earlierSilenceMs = 0;
        if (brokerId == lastLeaderId) {
            leaderSilentFromMs = nowMs; // it may come before the check that finds this controller active
        }
        if (active && nowMs >= broker.searchEndsMs) {
            broker.gaps.add(nowMs - broker.lastHeartbeatMs, nowMs);
        }
        broker.replacementRequestedMs = WatchedBroker.NONE;
        broker.sessionEndPending = false;
        broker.lastHeartbeatMs = nowMs;
        broker.connectionEndedMs = WatchedBroker.NONE;
        broker.becameActiveMs = WatchedBroker.NONE;
        if (broker.fencedMs != WatchedBroker.NONE) {
            // The broker is alive although its listener refused connections. So refusals mean nothing until it accepts
            // one again.
            broker.fencedMs = WatchedBroker.NONE;
            broker.reachable = false;
            broker.nextFirstContactMs = nowMs;
        }
        return broker.suspicion == null ? List.of() : List.of(dismiss(broker, "it sent a heartbeat"));
    }

    /** Another listener of the broker is probed from now on. Its refusals mean nothing until it accepts a connection. */
    public void onListenerChanged(int brokerId, long nowMs) {
        WatchedBroker broker = brokers.get(brokerId);
        if (broker != null) {
            broker.reachable = false;
            broker.attemptNumber = WatchedBroker.NONE;
            broker.nextFirstContactMs = nowMs;
        }
    }

    /** A broker's report, from its heartbeat or passed on by another controller. */
    public void onReport(int brokerId, HealthReport report) {
        WatchedBroker broker = brokers.get(brokerId);
        if (broker != null) {
            broker.writes = report.hasUnreplicatedWrites() ? Writes.UNREPLICATED : Writes.REPLICATED;
        }
    }

    /** Whether the last heartbeat of that broker came on this connection, and it is still open. */
    public boolean isLatestConnection(int brokerId, String connectionId) {
        WatchedBroker broker = brokers.get(brokerId);
        return broker != null && connectionId.equals(broker.connectionId);
    }

    /** A connection with heartbeats was closed, as at the end of a process. Call {@link #onCheck} afterwards. */
    public void onConnectionEnded(int brokerId, String connectionId, long nowMs) {
        WatchedBroker broker = brokers.get(brokerId);
        if (broker != null && connectionId.equals(broker.connectionId)) {
            broker.connectionId = null;
            broker.connectionEndedMs = nowMs;
            broker.hasClosed = true;
        }
    }

    /** A connection with heartbeats was reset. That is more often the network's doing than the end of a process. */
    public void onConnectionBroke(int brokerId, String connectionId) {
        WatchedBroker broker = brokers.get(brokerId);
        if (broker != null && connectionId.equals(broker.connectionId)) {
            broker.connectionId = null;
        }
    }

    /**
     * The controller refused to register another process that has the directories of this registration. Call
     * {@link #onCheck} afterwards.
     */
    public void onReplacementRefused(int brokerId, long brokerEpoch, long nowMs) {
        WatchedBroker broker = watched(brokerId, brokerEpoch, nowMs);
        if (nowMs >= broker.nextReplacementMs && broker.connectionId == null && broker.fencedMs == WatchedBroker.NONE) {
            broker.replacementRequestedMs = nowMs;
            broker.nextReplacementMs = nowMs + REPLACEMENT_CHECK_INTERVAL_MS;
        }
    }

    /**
     * Decides what to do now. Call this regularly and after each event.
     *
     * @param isActive whether this node is the active controller
     * @param unfenced broker epochs by broker id, of the brokers that are neither fenced nor shutting down
     * @param mayFenceSilent asked for each broker that has been silent for too long
     */
    public List<FencingEffect> onCheck(
            boolean isActive, Map<Integer, Long> unfenced, IntPredicate mayFenceSilent, long nowMs) {
        List<FencingEffect> effects = new ArrayList<>();
        updateBrokers(unfenced, nowMs);
        if (isActive != active) {
            active = isActive;
            brokers.values().forEach(broker -> onControllerChange(broker, nowMs));
            leaderSilentFromMs = nowMs;
        }
        for (WatchedBroker broker : brokers.values()) {
            if (broker.suspicion != null && !broker.unfenced && broker.suspicion.cause != SuspicionCause.REPLACED) {
                effects.add(dismiss(broker, "it is fenced or shutting down"));
            }
            if (broker.sessionEndPending && nowMs >= sessionEndMs(broker)) {
                broker.sessionEndPending = false;
                effects.add(new EndSession(broker.id, broker.epoch));
            }
            if (nowMs >= frozenAtMs(broker)) {
                // A proxy accepts connections for a process that has ended.
                if (broker.hasClosed || mayFenceSilent.test(broker.id)) {
                    long sinceMs = broker.lastHeartbeatMs - broker.earlierSilenceMs;
                    effects.add(fence(broker, SuspicionCause.FROZEN, sinceMs, nowMs));
                    continue;
                }
                broker.sparedUntilMs = nowMs + WEIGH_AGAIN_MS;
            }
            if (active) {
                suspect(broker, nowMs);
            }
            if (runningAttempts < MAX_ATTEMPTS_AT_ONCE && isAttemptDue(broker, nowMs)) {
                effects.add(connectTo(broker));
            }
        }
        return effects;
    }

    /**
     * The last response of another active controller came at this time.
     *
     * @param hasEnded whether its connection ended after that, before any timeout
     */
    public void onLeaderContact(int nodeId, long atMs, boolean hasEnded) {
        hasLeaderEnded = hasEnded;
        WatchedBroker leader = brokers.get(nodeId);
        if (leader != null && !active && nodeId == lastLeaderId && atMs > leaderSilentFromMs) {
            // Its heartbeats do not come here, but late responses tell as well that it is busy.
            leader.gaps.add(Math.max(atMs - leaderSilentFromMs, settings.heartbeatIntervalMs()), atMs);
        }
        if (leader != null && !active && nodeId != lastLeaderId) {
            leader.writes = Writes.UNKNOWN; // until it passes on the report of its own broker
        }
        lastLeaderId = nodeId;
        leaderSilentFromMs = Math.max(leaderSilentFromMs, atMs);
    }

    /** This process was paused for {@code pauseMs}, so missing heartbeats from that time do not count. */
    public void onOwnPause(long pauseMs, long nowMs) {
        leaderSilentFromMs = nowMs;
        for (WatchedBroker broker : brokers.values()) {
            broker.lastHeartbeatMs = Math.min(nowMs, broker.lastHeartbeatMs + pauseMs);
        }
    }

    /** The result of a connection attempt. */
    public List<FencingEffect> onConnectResult(ConnectTo connectTo, Outcome outcome, long nowMs) {
        runningAttempts--;
        WatchedBroker broker = brokers.get(connectTo.brokerId());
        if (broker == null || broker.attemptNumber != connectTo.number()) {
            return List.of();
        }
        broker.attemptNumber = WatchedBroker.NONE;
        broker.reachable |= outcome == Outcome.CONNECTED;
        Suspicion suspicion = broker.suspicion;
        if (suspicion == null) {
            broker.nextFirstContactMs = nowMs + FIRST_CONTACT_RETRY_MS;
            return List.of();
        }
        return switch (outcome) {
            case REFUSED -> refused(broker, suspicion, nowMs);
            case CONNECTED -> notRefused(broker, suspicion, nowMs, "its listener accepts connections");
            case UNCLEAR ->
                notRefused(broker, suspicion, nowMs, "its listener neither accepts nor refuses connections");
        };
    }

    /** The controller has fenced it. Call {@link #onCheck} afterwards. */
    public void onFenced(Fence fence) {
        WatchedBroker broker = brokers.get(fence.brokerId());
        if (broker != null && broker.epoch == fence.brokerEpoch()) {
            broker.sessionEndPending = broker.fencedMs != WatchedBroker.NONE;
        }
    }

    /** The controller did not fence it. */
    public void onFencingFailed(Fence fence, long nowMs) {
        WatchedBroker broker = brokers.get(fence.brokerId());
        if (broker != null && broker.epoch == fence.brokerEpoch()) {
            broker.fencedMs = WatchedBroker.NONE;
            broker.sparedUntilMs = nowMs + WEIGH_AGAIN_MS;
        }
    }

    /**
     * When {@link #onCheck} must be called for the next connection attempt; {@link #NEVER} if none is planned, or if it
     * has to wait until another one has finished.
     */
    public long nextAttemptMs() {
        if (runningAttempts >= MAX_ATTEMPTS_AT_ONCE) {
            return NEVER;
        }
        long next = NEVER;
        for (WatchedBroker broker : brokers.values()) {
            if (broker.suspicion != null && broker.attemptNumber == WatchedBroker.NONE) {
                next = Math.min(next, broker.suspicion.nextAttemptMs);
            }
        }
        return next;
    }

    /** When {@link #onCheck} must be called to fence the next broker that stays silent; {@link #NEVER} if none. */
    public long nextFencingMs() {
        return brokers.values().stream().mapToLong(this::frozenAtMs).min().orElse(NEVER);
    }

    private WatchedBroker watched(int brokerId, long brokerEpoch, long nowMs) {
        WatchedBroker broker = brokers.get(brokerId);
        if (broker == null || broker.epoch != brokerEpoch) {
            broker = new WatchedBroker(brokerId, brokerEpoch, settings.heartbeatIntervalMs(), nowMs);
            brokers.put(brokerId, broker);
        }
        return broker;
    }

    private void updateBrokers(Map<Integer, Long> unfenced, long nowMs) {
        brokers.values()
                .removeIf(broker -> !unfenced.containsKey(broker.id)
                        && !broker.sessionEndPending
                        && broker.attemptNumber == WatchedBroker.NONE
                        && nowMs - broker.lastHeartbeatMs > settings.sessionTimeoutMs());
        brokers.values().forEach(broker -> broker.unfenced = false);
        unfenced.forEach((id, epoch) -> {
            if (id != settings.nodeId()) {
                watched(id, epoch, nowMs).unfenced = true;
            }
        });
    }

    /** A new active controller starts a new session for every broker. */
    private void onControllerChange(WatchedBroker broker, long nowMs) {
        broker.suspicion = null;
        broker.hasClosed = false;
        // Only the former controller's own report was kept up to date.
        broker.writes = active && broker.id == lastLeaderId ? broker.writes : Writes.UNKNOWN;
        broker.gaps.forgetOld(nowMs);
        broker.connectionEndedMs = WatchedBroker.NONE;
        broker.earlierSilenceMs = broker.id == lastLeaderId ? nowMs - leaderSilentFromMs : 0;
        boolean formerHangs = lastLeaderId >= 0 && nowMs - leaderSilentFromMs >= HANGS_FROM_MS;
        broker.searchEndsMs = formerHangs && broker.id != lastLeaderId ? nowMs + SEARCH_MS : WatchedBroker.NONE;
        // If the former one only fell silent, the network may be at fault, and refusals may be a firewall's.
        // Even the end of its connection can be a firewall's reset, which must not cost acknowledged records.
        boolean trustsRefusals = (hasLeaderEnded || !formerHangs) && broker.writes != Writes.UNREPLICATED;
        broker.becameActiveMs = active && trustsRefusals ? nowMs : WatchedBroker.NONE;
        broker.sessionEndPending = false;
        broker.replacementRequestedMs = WatchedBroker.NONE;
        broker.fencedMs = WatchedBroker.NONE;
        broker.lastHeartbeatMs = nowMs;
    }

    private void suspect(WatchedBroker broker, long nowMs) {
        suspectIfEnded(broker, nowMs); // first, because these causes do not wait for a missed heartbeat
        if (broker.suspicion == null && broker.replacementRequestedMs != WatchedBroker.NONE) {
            // A fenced broker counts too: one that was killed during its start has a session.
            broker.suspicion = new Suspicion(SuspicionCause.REPLACED, broker.replacementRequestedMs, nowMs);
            broker.replacementRequestedMs = WatchedBroker.NONE;
        }
    }

    private void suspectIfEnded(WatchedBroker broker, long nowMs) {
        if (broker.suspicion != null
                || !broker.unfenced
                || !broker.reachable
                || broker.fencedMs != WatchedBroker.NONE) {
            return;
        }
        if (broker.connectionEndedMs != WatchedBroker.NONE) {
            broker.suspicion = new Suspicion(SuspicionCause.CONNECTION_ENDED, broker.connectionEndedMs, nowMs);
        } else if (broker.becameActiveMs != WatchedBroker.NONE) {
            broker.suspicion = new Suspicion(SuspicionCause.NEW_CONTROLLER, broker.becameActiveMs, nowMs);
        } else {
            return;
        }
        broker.connectionEndedMs = WatchedBroker.NONE;
        broker.becameActiveMs = WatchedBroker.NONE;
    }

    private static boolean isAttemptDue(WatchedBroker broker, long nowMs) {
        if (broker.attemptNumber != WatchedBroker.NONE) {
            return false;
        }
        return broker.suspicion != null
                ? nowMs >= broker.suspicion.nextAttemptMs
                : broker.unfenced && !broker.reachable && nowMs >= broker.nextFirstContactMs;
    }

    private ConnectTo connectTo(WatchedBroker broker) {
        runningAttempts++;
        broker.attemptNumber = ++lastAttemptNumber;
        if (broker.suspicion != null) {
            broker.suspicion.attempts++;
        }
        return new ConnectTo(broker.id, broker.epoch, broker.attemptNumber);
    }

    private List<FencingEffect> refused(WatchedBroker broker, Suspicion suspicion, long nowMs) {
        suspicion.refusals++;
        long earliestMs = suspicion.cause == SuspicionCause.REPLACED ? broker.overdueAtMs() : nowMs;
        if (suspicion.refusals >= REFUSALS && nowMs >= earliestMs) {
            return List.of(fence(broker, suspicion.cause, suspicion.sinceMs, nowMs));
        }
        suspicion.nextAttemptMs = Math.max(earliestMs, nowMs + settings.graceMs());
        return List.of();
    }

    /** The controller takes the fencing for a heartbeat, so it would time the session out too late. */
    private long sessionEndMs(WatchedBroker broker) {
        long timeoutMs = broker.lastHeartbeatMs + settings.sessionTimeoutMs();
        return broker.connectionId == null ? Math.min(timeoutMs, broker.overdueAtMs()) : timeoutMs;
    }

    private long frozenAtMs(WatchedBroker broker) {
        if (!active
                || !broker.unfenced
                || broker.fencedMs != WatchedBroker.NONE
                || broker.writes != Writes.REPLICATED) {
            return NEVER;
        }
        // A former controller needs time to find this one, however long it has been silent.
        long allowedMs = Math.max(settings.heartbeatIntervalMs(), broker.gaps.maxSilenceMs() - broker.earlierSilenceMs);
        return Math.max(Math.max(broker.searchEndsMs, broker.sparedUntilMs), broker.lastHeartbeatMs + allowedMs + 1);
    }

    private Fence fence(WatchedBroker broker, SuspicionCause cause, long sinceMs, long nowMs) {
        broker.suspicion = null;
        broker.attemptNumber = WatchedBroker.NONE;
        broker.fencedMs = nowMs;
        broker.replacementRequestedMs = WatchedBroker.NONE;
        return new Fence(
                broker.id,
                broker.epoch,
                cause,
                nowMs - sinceMs,
                Math.max(0, broker.lastHeartbeatMs + settings.sessionTimeoutMs() - nowMs));
    }

    private List<FencingEffect> notRefused(WatchedBroker broker, Suspicion suspicion, long nowMs, String reason) {
        boolean mayBeDying = suspicion.cause == SuspicionCause.CONNECTION_ENDED && suspicion.attempts < MAX_ATTEMPTS;
        if (!mayBeDying) {
            return List.of(dismiss(broker, reason));
        }
        suspicion.refusals = 0;
        suspicion.nextAttemptMs = nowMs + settings.graceMs();
        return List.of();
    }

    private static Dismiss dismiss(WatchedBroker broker, String reason) {
        Suspicion suspicion = broker.suspicion;
        if (suspicion == null) {
            throw new IllegalStateException("broker " + broker.id + " is not suspected");
        }
        broker.suspicion = null;
        // Ignore the result of a pending attempt.
        broker.attemptNumber = WatchedBroker.NONE;
        return new Dismiss(broker.id, suspicion.cause, reason);
    }
}
