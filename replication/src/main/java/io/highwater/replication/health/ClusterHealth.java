package io.highwater.replication.health;

import io.highwater.replication.health.BrokerHistory.Presence;
import io.highwater.replication.health.BrokerHistory.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides, on a controller, whether a silent broker is fenced before its session times out, and which brokers get their
 * leaderships back. For one thread.
 */
public final class ClusterHealth {
    /** A broker that reports nothing may be one of Kafka, which sends a heartbeat every two seconds. */
    private static final long UNREPORTED_HOLDS_MS = 2_500;

    /** A longer gap between two heartbeats is an outage. */
    private static final long MAX_INTERVAL_MS = 3_000;

    /** After an outage the links come back one by one. Until then, the last ones would seem to be at fault. */
    private static final long DOUBT_MS = 3_000;

    /** A controller that has missed most brokers for longer was not the active one, or their sessions have ended. */
    private static final long MAX_OUTAGE_MS = 15_000;

    private final long heartbeatIntervalMs;
    private final BrokerHistory history;
    private final Map<Integer, Heard> heard = new HashMap<>();
    private List<Integer> serving = List.of();
    private boolean hearsMost;
    private long heardMostAtMs = Long.MIN_VALUE / 2;
    private long doubtsUntilMs = Long.MIN_VALUE;

    private record Heard(long epoch, HealthReport report, long atMs, long holdsUntilMs) {}

    /** @param firstReturnMs for how long a broker must serve before it leads again, if it does not flap */
    public ClusterHealth(long heartbeatIntervalMs, long firstReturnMs) {
        this.heartbeatIntervalMs = heartbeatIntervalMs;
        this.history = new BrokerHistory(firstReturnMs);
    }

    /** A heartbeat with a report. */
    public void onHeartbeat(int brokerId, long brokerEpoch, HealthReport report, long nowMs) {
        // The broker may have a longer interval than this node.
        Heard before = heard.get(brokerId);
        long gapMs = before == null ? 0 : Math.min(nowMs - before.atMs(), MAX_INTERVAL_MS);
        heard.put(brokerId, new Heard(brokerEpoch, report, nowMs, nowMs + 2 * Math.max(heartbeatIntervalMs, gapMs)));
    }

    /** A heartbeat without one. */
    public void onHeartbeat(int brokerId, long brokerEpoch, long nowMs) {
        long holdsMs = Math.max(UNREPORTED_HOLDS_MS, 2 * heartbeatIntervalMs);
        heard.put(brokerId, new Heard(brokerEpoch, HealthReport.NO_TROUBLE, nowMs, nowMs + holdsMs));
    }

    /** All brokers of the latest metadata, by id. To be called several times a second. */
    public void onBrokers(Map<Integer, Registration> registered, long nowMs) {
        heard.entrySet().removeIf(each -> {
            Registration now = registered.get(each.getKey());
            return now == null || now.epoch() != each.getValue().epoch();
        });
        serving = registered.entrySet().stream()
                .filter(each -> each.getValue().presence() == Presence.SERVES)
                .map(Map.Entry::getKey)
                .toList();
        Map<Integer, Registration> withHandovers = new HashMap<>(registered);
        for (int id : serving) {
            Heard last = heard.get(id);
            if (last != null && last.report().hasHandedOver() && nowMs <= last.holdsUntilMs()) {
                withHandovers.put(id, new Registration(last.epoch(), Presence.AWAY));
            }
        }
        history.onBrokers(withHandovers, nowMs);
        boolean hasMissedMost = !hearsMost;
        hearsMost = !serving.isEmpty() && 2 * fresh(nowMs).byBroker().size() >= serving.size();
        if (hearsMost && hasMissedMost && nowMs - heardMostAtMs < MAX_OUTAGE_MS) {
            doubtsUntilMs = nowMs + DOUBT_MS;
        }
        heardMostAtMs = hearsMost ? nowMs : heardMostAtMs;
    }

    /**
     * Of the brokers that are not fenced. A controller that misses most of them is probably the one that is cut off, so it
     * then trusts no report.
     */
    public Reports reports(long nowMs) {
        return hearsMost && nowMs >= doubtsUntilMs ? fresh(nowMs) : Reports.NONE;
    }

    private Reports fresh(long nowMs) {
        Map<Integer, HealthReport> fresh = new HashMap<>();
        for (int id : serving) {
            Heard last = heard.get(id);
            if (last != null && nowMs <= last.holdsUntilMs()) {
                fresh.put(id, last.report());
            }
        }
        return new Reports(fresh);
    }

    /**
     * Whether a broker that has been silent for too long is fenced now. It may be alive, so this must help somebody, and
     * harm no partition.
     *
     * @param inSync the broker's replicas that are in sync
     */
    public boolean mayFenceSilent(int brokerId, Supplier<Stream<Copy>> inSync, long nowMs) {
        Reports reports = reports(nowMs);
        return reports.complainOf(brokerId)
                && inSync.get().allMatch(copy -> copy.isSparedWith(reports.countWorking(copy.othersInSync())));
    }

    /**
     * The brokers that may lead again where they are the preferred leader, because they are steady and well. Each comes with
     * the brokers that cannot reach it: it must wait where one of these is in sync.
     */
    public Map<Integer, Set<Integer>> mayLeadAgain(long nowMs) {
        Map<Integer, Set<Integer>> brokers = new HashMap<>();
        fresh(nowMs).byBroker().forEach((id, report) -> {
            if (report.isWell() && history.isSteady(id, nowMs)) {
                brokers.put(id, complaining(id));
            }
        });
        return brokers;
    }

    private Set<Integer> complaining(int ofId) {
        return heard.entrySet().stream()
                .filter(each -> each.getValue().report().unreachable().contains(ofId))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
