package io.highwater.broker.replicas.recovery;

import io.highwater.controlplane.PartitionView;
import io.highwater.replication.Membership;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks other brokers how far their logs reach, for all replicas that wait for that. For the thread that applies images. */
final class LogComparisons {
    private static final Logger LOG = LoggerFactory.getLogger(LogComparisons.class);
    private static final long LOG_EVERY_MS = 5_000;
    private static final int MAX_PARTITIONS_PER_INQUIRY = 1_000;

    private final PeerLogs peers;
    private final Membership brokers;
    private final Clock clock;

    /** By broker, since the last {@link #ask}. */
    private final Map<Integer, Map<PartitionView, RecoveringReplica>> wanted = new TreeMap<>();

    /** At most one for each broker. */
    private final Map<Integer, Future<?>> inquiries = new HashMap<>();

    private long loggedAtMs;
    private long wantedAtMs;

    LogComparisons(PeerLogs peers, Membership brokers, Clock clock) {
        this.peers = peers;
        this.brokers = brokers;
        this.clock = clock;
        this.wantedAtMs = clock.monotonicMs() - LOG_EVERY_MS;
    }

    void want(int brokerId, PartitionView view, RecoveringReplica replica) {
        long nowMs = clock.monotonicMs();
        if (nowMs - wantedAtMs >= LOG_EVERY_MS) {
            loggedAtMs = nowMs; // a new wait begins
        }
        wantedAtMs = nowMs;
        wanted.computeIfAbsent(brokerId, none -> new HashMap<>()).put(view, replica);
    }

    /** Sends the questions. The answers go to the replicas, whose next tick acts on them. */
    void ask() {
        inquiries.values().removeIf(Future::isComplete);
        wanted.forEach((brokerId, waiting) -> {
            if (brokers.isActive(brokerId) && !inquiries.containsKey(brokerId)) {
                inquiries.put(brokerId, ask(brokerId, waiting));
            }
        });
        if (!wanted.isEmpty() && clock.monotonicMs() - loggedAtMs >= LOG_EVERY_MS) {
            loggedAtMs = clock.monotonicMs();
            LOG.warn(
                    "{} partitions, such as {}, wait for brokers {}, whose logs may be more complete, for highwater.election.max.wait.ms."
                            + " One whose own log was lost waits until they tell where theirs end, or until its topic accepts a loss with unclean.leader.election.enable=true",
                    wanted.values().stream()
                            .flatMap(waiting -> waiting.keySet().stream())
                            .distinct()
                            .count(),
                    wanted.values().iterator().next().keySet().iterator().next().topicPartition(),
                    wanted.keySet());
        }
        wanted.clear();
    }

    private Future<?> ask(int brokerId, Map<PartitionView, RecoveringReplica> waiting) {
        return peers.logEnds(
                        brokerId,
                        waiting.keySet().stream()
                                .limit(MAX_PARTITIONS_PER_INQUIRY)
                                .toList())
                .onSuccess(answers -> answers.forEach((view, log) -> Objects.requireNonNull(waiting.get(view))
                        .tell(machine -> machine.onLogEnd(brokerId, view.leaderEpoch(), log))))
                .onFailure(cause -> LOG.debug("Broker {} is asked again for the ends of its logs", brokerId, cause));
    }
}
