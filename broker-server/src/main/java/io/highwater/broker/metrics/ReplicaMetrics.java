package io.highwater.broker.metrics;

import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.replication.FollowerView;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Replicas, their logs and their in-sync replicas: series of each replica and totals of the broker. Each scrape looks
 * at every replica once, so that what it says of one fits together. Recording is for any thread.
 */
public final class ReplicaMetrics implements SeriesSource {
    private static final String MANAGER = "kafka_server_replicamanager_";
    private static final String PARTITION = "kafka_cluster_partition_";
    private static final String LOG = "kafka_log_log_";
    private static final double MS_PER_SECOND = 1e3;
    private static final String FOLLOWER = "follower";

    private final IsrChangeMetrics isrChanges = new IsrChangeMetrics();
    private final LongAdder shrinks = new LongAdder();
    private final LongAdder expands = new LongAdder();
    private final LongAdder elections = new LongAdder();
    private final LongAdder failedUpdates = new LongAdder();
    private final LongAdder committedCuts = new LongAdder();
    private final LongAdder recopies = new LongAdder();
    private final LatencyHistogram commits = new LatencyHistogram();
    private volatile Supplier<? extends Collection<ReplicaState>> states = List::of;
    private volatile IntSupplier offline = () -> 0;
    private volatile int lateTransactions;

    /** Starts with nothing counted and no replicas. */
    public ReplicaMetrics() {}

    /**
     * Says where to look at the replicas.
     *
     * @param newStates looks at those that work, all anew
     * @param newOffline how many should be here and are not because of their disk
     */
    public void watch(Supplier<? extends Collection<ReplicaState>> newStates, IntSupplier newOffline) {
        states = newStates;
        offline = newOffline;
    }

    /** All changes of in-sync replicas, by cause. */
    public IsrChangeMetrics isrChanges() {
        return isrChanges;
    }

    /** The controller has agreed to go on without a replica. */
    public void shrunk() {
        shrinks.increment();
    }

    /** The controller has agreed to take a replica in. */
    public void expanded() {
        expands.increment();
    }

    /** The controller has refused a change of the in-sync replicas. */
    public void updateFailed() {
        failedUpdates.increment();
    }

    /** A follower has truncated its log below its high watermark. */
    public void cutCommitted() {
        committedCuts.increment();
    }

    /** A replica has begun to copy its log anew. */
    public void copiedAnew() {
        recopies.increment();
    }

    /** This broker has become the leader of a partition. */
    public void ledAnew() {
        elections.increment();
    }

    /**
     * Records that were to be replicated before their producer is answered are committed, so long after they were
     * appended. Hot.
     */
    public void committed(long afterNanos) {
        commits.record(afterNanos);
    }

    /** Looks at all replicas, once for each scrape. */
    public Collection<ReplicaState> states() {
        return states.get();
    }

    /** How many partitions led here have a last stable offset that a late transaction holds back. */
    public void lateTransactions(int partitions) {
        lateTransactions = partitions;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        Collection<ReplicaState> now = out.replicas();
        writeTotals(out, now);
        writeInSync(out, now);
        writeLogs(out, now);
        writeFollowers(out, now);
        writeFollowing(out, now);
        writeChanges(out);
        commits.write(
                out,
                "highwater_commit_latency_seconds",
                "Time from the append of acks=all records to the leader's log to their commit");
    }

    private void writeTotals(SeriesWriter out, Collection<ReplicaState> now) {
        total(out, "partitioncount", "Replicas on this broker", now.size() + (long) offline.getAsInt());
        total(out, "leadercount", "Partitions that this broker leads", count(now, ReplicaState::leads));
        total(
                out,
                "underreplicatedpartitions",
                "Partitions led here with fewer in-sync replicas than replicas",
                count(now, ReplicaState::isUnderReplicated));
        total(
                out,
                "underminisrpartitioncount",
                "Partitions led here that refuse acks=all: fewer in-sync replicas than min.insync.replicas",
                count(now, ReplicaState::isUnderMinIsr));
        total(
                out,
                "atminisrpartitioncount",
                "Partitions led here with exactly min.insync.replicas in sync: one failure more refuses writes",
                count(now, ReplicaState::isAtMinIsr));
        total(out, "offlinereplicacount", "Replicas whose log or log directory cannot be used", offline.getAsInt());
        total(
                out,
                "reassigningpartitions",
                "Partitions led here that are being reassigned",
                count(now, ReplicaState::isReassigning));
        total(
                out,
                "produceridcount",
                "Idempotent producers remembered, counted in each partition they write to",
                now.stream().mapToLong(state -> state.log().producers()).sum());
        total(
                out,
                "partitionswithlatetransactionscount",
                "Partitions led here with an open transaction that has been idle for transaction.max.timeout.ms and 5 min",
                lateTransactions);
    }

    private static long count(Collection<ReplicaState> now, Predicate<ReplicaState> which) {
        return now.stream().filter(which).count();
    }

    private static void total(SeriesWriter out, String name, String help, long value) {
        out.gauge(MANAGER + name, help).sample(value);
        if (out.dialects().has(Dialects.Dialect.B)) {
            out.gauge(MANAGER + "total_" + name + "_value", help).sample(value);
        }
    }

    private static void writeInSync(SeriesWriter out, Collection<ReplicaState> now) {
        each(
                out,
                PARTITION + "underreplicated",
                "1 on the leader if in-sync replicas are missing",
                now,
                state -> state.isUnderReplicated() ? 1 : 0);
        each(
                out,
                PARTITION + "underminisr",
                "1 on the leader if writes with acks=all are refused",
                now,
                state -> state.isUnderMinIsr() ? 1 : 0);
        each(
                out,
                PARTITION + "atminisr",
                "1 on the leader if one failure more leads to refused writes",
                now,
                state -> state.isAtMinIsr() ? 1 : 0);
        each(
                out,
                PARTITION + "insyncreplicascount",
                "In-sync replicas, 0 where it is not led",
                now,
                state -> state.inSyncReplicas().size());
        each(out, PARTITION + "replicascount", "Replicas, 0 where it is not led", now, ReplicaState::replicas);
        each(
                out,
                PARTITION + "laststableoffsetlag",
                "Committed records behind the first open transaction",
                now,
                state -> state.highWatermark() - state.lastStableOffset());
        each(
                out,
                "highwater_partition_leader_epoch",
                "Leader epoch that this replica knows",
                now,
                ReplicaState::leaderEpoch);
        out.gauge("highwater_partition_min_isr", "On the leader: in-sync replicas that a write with acks=all needs");
        for (ReplicaState state : now) {
            LeaderState leader = state.asLeader();
            if (leader != null) {
                out.partition(state.topic(), state.partition(), leader.minInSyncReplicas());
            }
        }
    }

    private static void writeLogs(SeriesWriter out, Collection<ReplicaState> now) {
        each(
                out,
                LOG + "size",
                "Bytes of its segments",
                now,
                state -> state.log().bytes());
        each(
                out,
                LOG + "retentionsizein_percent",
                "Its size in percent of retention.bytes, 0 if that is no limit",
                now,
                state -> state.log().retentionPercent());
        each(
                out,
                LOG + "numlogsegments",
                "Segments of the log",
                now,
                state -> state.log().segments());
        each(out, LOG + "logstartoffset", "First offset kept", now, ReplicaState::logStartOffset);
        each(out, LOG + "logendoffset", "Next offset to be written", now, ReplicaState::logEndOffset);
        each(
                out,
                LOG + "highwatermark",
                "All below this offset is committed, as far as this replica knows",
                now,
                ReplicaState::highWatermark);
        each(
                out,
                LOG + "laststableoffset",
                "Below this offset no transaction is open",
                now,
                ReplicaState::lastStableOffset);
    }

    private static void each(
            SeriesWriter out,
            String name,
            String help,
            Collection<ReplicaState> now,
            ToLongFunction<ReplicaState> value) {
        out.gauge(name, help);
        for (ReplicaState state : now) {
            out.partition(state.topic(), state.partition(), value.applyAsLong(state));
        }
    }

    private static void writeFollowers(SeriesWriter out, Collection<ReplicaState> now) {
        out.gauge(
                "highwater_follower_lag_records",
                "On the leader: records that a follower does not hold, -1 if it has not fetched yet");
        for (ReplicaState state : now) {
            for (FollowerView follower : state.followers()) {
                out.partition(state.topic(), state.partition(), FOLLOWER, follower.replicaId(), state.lag(follower));
            }
        }
        out.gauge(
                "highwater_follower_lag_seconds",
                "On the leader, to the millisecond: time since a follower was caught up, 0 if it is, -1 if never");
        for (ReplicaState state : now) {
            for (FollowerView follower : state.followers()) {
                double seconds = follower.lagMs() < 0 ? -1 : follower.lagMs() / MS_PER_SECOND;
                out.partition(state.topic(), state.partition(), FOLLOWER, follower.replicaId(), seconds);
            }
        }
        writeWorstOfFollowers(out, now);
    }

    /** For queries over a long time, which should not read the series of every partition. */
    private static void writeWorstOfFollowers(SeriesWriter out, Collection<ReplicaState> now) {
        Map<Integer, Long> maxLagMs = new TreeMap<>();
        Map<Integer, Long> neverCaughtUp = new TreeMap<>();
        for (ReplicaState state : now) {
            for (FollowerView follower : state.followers()) {
                maxLagMs.merge(follower.replicaId(), Math.max(0, follower.lagMs()), Math::max);
                neverCaughtUp.merge(follower.replicaId(), follower.lagMs() < 0 ? 1L : 0L, Long::sum);
            }
        }
        out.gauge(
                "highwater_follower_max_lag_seconds",
                "Largest lag of a follower in the partitions that this broker leads");
        maxLagMs.forEach((id, lagMs) -> out.sample(lagMs / MS_PER_SECOND, FOLLOWER, id.toString()));
        out.gauge(
                "highwater_follower_never_caught_up",
                "Partitions that this broker leads in which a follower has not caught up yet");
        neverCaughtUp.forEach((id, count) -> out.sample(count.longValue(), FOLLOWER, id.toString()));
    }

    private static void writeFollowing(SeriesWriter out, Collection<ReplicaState> now) {
        out.gauge(
                "kafka_server_fetcherlagmetrics_consumerlag",
                "On a follower: committed records that its leader had and it had not when it last fetched");
        long most = 0;
        Map<Integer, String> clientIds = new HashMap<>();
        for (ReplicaState state : now) {
            if (state.fetcherLag() >= 0 && state.leader() >= 0) {
                most = Math.max(most, state.fetcherLag());
                out.sample(
                        state.fetcherLag(),
                        "clientId",
                        clientIds.computeIfAbsent(state.leader(), leader -> FetcherMetrics.Fetcher.clientId(0, leader)),
                        "topic",
                        state.topic(),
                        "partition",
                        Integer.toString(state.partition()));
            }
        }
        out.gauge(
                        "kafka_server_replicafetchermanager_maxlag",
                        "The largest lag of a replica that follows here, in records")
                .sample(most, "clientId", "Replica");
    }

    private void writeChanges(SeriesWriter out) {
        out.counter("highwater_committed_truncations_total", "Truncations that removed committed records")
                .sample(committedCuts.sum());
        out.counter("highwater_replica_recopies_total", "Logs that were copied anew")
                .sample(recopies.sum());
        out.meter(
                MANAGER + "isrshrinks",
                "Removals from ISRs that this leader requested",
                family -> family.sample(shrinks.sum()));
        out.meter(
                MANAGER + "isrexpands",
                "Additions to ISRs that this leader requested",
                family -> family.sample(expands.sum()));
        out.meter(
                MANAGER + "failedisrupdates",
                "Changes of in-sync replicas that the controller refused",
                family -> family.sample(failedUpdates.sum()));
        out.counter(
                        "highwater_leader_elections_total",
                        "Times that this broker became the leader of a partition; in all brokers together, elections")
                .sample(elections.sum());
        isrChanges.writeTo(out);
    }
}
