package io.highwater.broker.limits;

import io.highwater.broker.metrics.SeriesSource;
import io.highwater.broker.metrics.SeriesWriter;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether clients may create more state ({@code highwater.state.max.bytes}). What exists is never refused: not
 * at a start, not in replication, and not when a coordinator moves here. Any thread. Hot: {@link #isFull}.
 */
public final class StateLimit implements SeriesSource {
    /** Clients report it at once, and do not retry without end. */
    public static final Errors ERROR = Errors.POLICY_VIOLATION;

    private static final Logger LOG = LoggerFactory.getLogger(StateLimit.class);

    /** Each kind may always have this part of the limit, so that too many topics do not stop every new consumer. */
    private static final int GUARANTEED_PART = 16;

    /** With this part above the limit, existing groups and producers cannot grow either. */
    private static final int TOLERATED_PART = 4;

    private static final long EMPTY_BROKER_BYTES = 20 << 20;
    private static final long MIN_DEFAULT_BYTES = 4 << 20;
    private static final long LOG_INTERVAL_MS = 60_000;

    private final int nodeId;
    private final LongSupplier clockMs;
    private final Map<StateKind, Long> refusals = new EnumMap<>(StateKind.class);
    private final Map<StateKind, Long> loggedAtMs = new EnumMap<>(StateKind.class);
    private StateCounts counts = StateCounts.NONE;
    private long maxBytes = Long.MAX_VALUE;
    private boolean isHeapFull;
    private long reservedPartitions;
    private volatile Set<StateKind> full = EnumSet.noneOf(StateKind.class);

    /** Allows everything until the first {@link #update}. */
    public StateLimit(int nodeId, LongSupplier clockMs) {
        this.nodeId = nodeId;
        this.clockMs = clockMs;
    }

    /** Half of the heap. The rest is for requests, compaction, the groups of a broker that fails, and the collector. */
    public static long defaultBytes(long heapBytes) {
        return Math.max(MIN_DEFAULT_BYTES, (heapBytes - EMPTY_BROKER_BYTES) / 2);
    }

    /** Sets the numbers to decide by. */
    public synchronized void update(StateCounts counts, long maxBytes, boolean isHeapFull) {
        this.counts = counts;
        this.maxBytes = maxBytes;
        this.isHeapFull = isHeapFull;
        Set<StateKind> kinds = EnumSet.allOf(StateKind.class);
        kinds.removeIf(kind -> fits(kind, kind == StateKind.PARTITIONS ? StateCounts.NEW_PARTITION_BYTES : 1));
        full = kinds;
    }

    /** Whether new ones of this kind are refused. */
    public boolean isFull(StateKind kind) {
        return full.contains(kind);
    }

    /** Whether existing ones of a kind that {@link #isFull} may still get more offsets or partitions. */
    public synchronized boolean mayExistingGrow() {
        return !isHeapFull && counts.bytes() - maxBytes <= maxBytes / TOLERATED_PART;
    }

    /**
     * Reserves room for new partitions until {@link #releasePartitions}, if they fit. One request can add thousands.
     *
     * @param existing the partitions of the cluster now, which may have changed since they were counted
     */
    public synchronized boolean reservePartitions(long added, long existing) {
        if (!hasRoomForPartitions(added, existing)) {
            return false;
        }
        reservedPartitions += added;
        return true;
    }

    /** Whether {@link #reservePartitions} would succeed. */
    public synchronized boolean hasRoomForPartitions(long added, long existing) {
        long uncounted = existing - counts.partitions() + reservedPartitions + added;
        return added <= 0 || fits(StateKind.PARTITIONS, uncounted * StateCounts.NEW_PARTITION_BYTES);
    }

    /** The controller has answered. */
    public synchronized void releasePartitions(long added) {
        reservedPartitions -= added;
    }

    /** Counts and logs a refusal, and returns its cause. */
    public synchronized String refuse(StateKind kind) {
        String message = "broker " + nodeId + " has no room for new " + kind.inWords() + ": " + cause();
        refusals.merge(kind, 1L, Long::sum);
        long nowMs = clockMs.getAsLong();
        Long lastMs = loggedAtMs.get(kind);
        if (lastMs == null || nowMs - lastMs >= LOG_INTERVAL_MS) {
            loggedAtMs.put(kind, nowMs);
            LOG.warn("{}", message);
        }
        return message;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        StateCounts now;
        long max;
        Map<StateKind, Long> refused;
        synchronized (this) { // writing may wait for the network
            now = counts;
            max = maxBytes;
            refused = Map.copyOf(refusals);
        }
        List<StateKind> kinds = List.of(StateKind.values());
        out.gauge("highwater_state_max_bytes", "Limit of the state").sample(max);
        out.gauge("highwater_state_bytes", "Estimated heap for state");
        kinds.forEach(kind -> out.sample(now.bytes(kind), "kind", kind.label()));
        out.counter("highwater_state_refusals_total", "Refusals of new state");
        kinds.forEach(kind -> out.sample(refused.getOrDefault(kind, 0L).longValue(), "kind", kind.label()));
    }

    private boolean fits(StateKind kind, long addedBytes) {
        return !isHeapFull
                && (counts.bytes() + addedBytes <= maxBytes
                        || counts.bytes(kind) + addedBytes <= maxBytes / GUARANTEED_PART);
    }

    private String cause() {
        if (isHeapFull) {
            return "its heap is almost full; delete topics or groups, or give it more heap";
        }
        StateKind largest = counts.largest();
        return "they would exceed highwater.state.max.bytes=" + maxBytes + ", of which " + largest.inWords() + " use "
                + counts.bytes(largest) + "; " + largest.remedy()
                + ", or raise that limit, which by default follows the heap";
    }
}
