package io.highwater.broker.limits;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.metrics.SeriesSource;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.coordination.runtime.StateRoom;
import io.highwater.coordination.runtime.StateRoom.Need;
import io.highwater.coordination.runtime.StateRoom.Reservation;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether clients may create more state ({@code highwater.state.max.bytes}). What exists is never refused: not
 * at a start, not in replication, and not when a coordinator moves here. Any thread. Hot: {@link #isFull}.
 */
@SuppressWarnings("EnumOrdinal") // only an index
public final class StateLimit implements SeriesSource {
    /** Clients report it at once, and do not retry without end. */
    public static final Errors ERROR = Errors.POLICY_VIOLATION;

    private static final Logger LOG = LoggerFactory.getLogger(StateLimit.class);

    /** Each kind may always have this part of the limit, so that too many topics do not stop every new consumer. */
    private static final int GUARANTEED_PART = 16;

    /** A kind that is below its guaranteed part may exceed it by so much, or a low limit would allow no group at all. */
    private static final long USUAL_GROUP_BYTES = 64 << 10;

    /** With this part above the limit, existing groups and producers cannot grow either. */
    private static final int TOLERATED_PART = 4;

    /**
     * Members and transactions are refused only if the contents of their kind have this part of the limit. One group may
     * not have more, so that it cannot fill a broker alone.
     */
    private static final int DOMINANT_PART = 2;

    /** The same while the heap is almost full: what is left of it must hold this part. */
    private static final int LAST_PART = 8;

    /** One group may have so much however low the limit is. */
    private static final long MIN_GROUP_BYTES = 16 << 20;

    private static final long EMPTY_BROKER_BYTES = 20 << 20;
    private static final long MIN_DEFAULT_BYTES = 4 << 20;
    private static final long LOG_INTERVAL_MS = 60_000;

    private final int nodeId;
    private final LongSupplier clockMs;
    private final Map<StateKind, Long> refusals = new EnumMap<>(StateKind.class);
    private final Map<StateKind, Long> loggedAtMs = new EnumMap<>(StateKind.class);

    /** What the coordinators estimate themselves. Asking takes none of their locks. */
    private final Map<StateKind, LongSupplier> contents = new EnumMap<>(StateKind.class);

    private final long[] reservedByKind = new long[StateKind.values().length];
    private StateCounts counts = StateCounts.NONE;
    private long maxBytes = Long.MAX_VALUE;
    private boolean isHeapFull;
    private long reservedPartitions;
    private long nextSegmentsLogMs = Long.MIN_VALUE;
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

    /**
     * Counts what coordinators keep of one kind, in addition to the {@link StateCounts}.
     *
     * @return the room that they share
     */
    public synchronized StateRoom include(StateKind kind, LongSupplier bytes) {
        contents.put(kind, bytes);
        return (added, need) -> reserve(kind, added, need);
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

    /** Whether new ones of this kind were refused at the last {@link #update}. */
    public boolean isFull(StateKind kind) {
        return full.contains(kind);
    }

    /** The same with all that coordinators have added since. */
    public synchronized boolean isFullNow(StateKind kind) {
        return !fits(kind, 1);
    }

    /** Of all kinds, without reservations. */
    public synchronized long usedBytes() {
        long bytes = 0;
        for (StateKind kind : StateKind.values()) {
            bytes += usedBytes(kind);
        }
        return bytes;
    }

    /**
     * Reserves room for what a request adds to a group.
     *
     * @param groupBytes what the group has already
     * @throws PolicyViolationException with the cause, if the broker or the group has no room
     */
    public synchronized Reservation reserveForGroup(long added, Need need, long groupBytes) {
        long most = Math.max(MIN_GROUP_BYTES, maxBytes / DOMINANT_PART);
        if (groupBytes + added > most) {
            throw new PolicyViolationException(refuse(
                    StateKind.GROUPS,
                    "a group would need " + (groupBytes + added) + " bytes of heap on broker " + nodeId
                            + ", where highwater.state.max.bytes=" + maxBytes + " leaves one group " + most
                            + "; make the group smaller, or raise that limit, which by default follows the heap"));
        }
        return reserve(StateKind.GROUPS, added, need);
    }

    /** How many segments a log may have before it rolls only large ones. No limit unless segments or the heap are full. */
    public synchronized long maxSmallSegments() {
        boolean isCrowded = isFull(StateKind.PARTITIONS) && counts.segmentBytes() > usedBytes() / DOMINANT_PART;
        if (!isCrowded && !isHeapFull) {
            return Long.MAX_VALUE;
        }
        long each = isHeapFull ? 1 : counts.segmentsOfEach(maxBytes / DOMINANT_PART);
        long nowMs = clockMs.getAsLong();
        if (nowMs >= nextSegmentsLogMs) {
            nextSegmentsLogMs = nowMs + LOG_INTERVAL_MS;
            LOG.warn(
                    "in logs with {} or more segments, a new segment begins only when the last one has 16 MiB, because {}",
                    each,
                    isHeapFull
                            ? "the heap is almost full"
                            : counts.segments() + " segments fill highwater.state.max.bytes=" + maxBytes
                                    + "; delete records, or raise segment.ms, segment.bytes or that limit");
        }
        return each;
    }

    /** Whether existing ones of a kind that {@link #isFull} may still get more offsets or partitions. */
    public synchronized boolean mayExistingGrow() {
        return !isHeapFull && isTolerated(usedBytes());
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
        return refuse(kind, "broker " + nodeId + " has no room for new " + kind.inWords() + ": " + cause());
    }

    /** One if there is no room for some kinds of state. */
    public List<Condition> conditions() {
        List<String> refused = fullKinds();
        return refused.isEmpty()
                ? List.of()
                : List.of(Condition.trouble(
                        Cause.STATE_LIMIT,
                        "storing new state",
                        "it has no room for new " + String.join(", ", refused) + ": " + cause(),
                        ""));
    }

    /** The kinds of new state that there is no room for, in words. */
    List<String> fullKinds() {
        return Stream.of(StateKind.values())
                .filter(this::isFull)
                .map(StateKind::inWords)
                .toList();
    }

    private String refuse(StateKind kind, String message) {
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
        Map<StateKind, Long> used = new EnumMap<>(StateKind.class);
        long max;
        Map<StateKind, Long> refused;
        synchronized (this) { // writing may wait for the network
            List.of(StateKind.values()).forEach(kind -> used.put(kind, usedBytes(kind)));
            max = maxBytes;
            refused = Map.copyOf(refusals);
        }
        List<StateKind> kinds = List.of(StateKind.values());
        out.gauge("highwater_state_max_bytes", "Limit of the state").sample(max);
        out.gauge("highwater_state_bytes", "Estimated heap for state");
        used.forEach((kind, bytes) -> out.sample(bytes.longValue(), "kind", kind.label()));
        out.counter("highwater_state_refusals_total", "Refusals of new state");
        kinds.forEach(kind -> out.sample(refused.getOrDefault(kind, 0L).longValue(), "kind", kind.label()));
    }

    private synchronized Reservation reserve(StateKind kind, long added, Need need) {
        if (!fits(kind, added, need)
                && !(added <= USUAL_GROUP_BYTES && isGuaranteed(kind, reservedByKind[kind.ordinal()] + 1))) {
            throw new PolicyViolationException(
                    need == Need.NEW
                            ? refuse(kind)
                            : refuse(
                                    kind,
                                    "broker " + nodeId + " has no room for larger " + kind.inWords() + ": " + cause()));
        }
        addReserved(kind, added);
        return () -> addReserved(kind, -added);
    }

    private synchronized void addReserved(StateKind kind, long bytes) {
        reservedByKind[kind.ordinal()] += bytes;
    }

    private boolean fits(StateKind kind, long addedBytes) {
        return fits(kind, addedBytes, Need.NEW);
    }

    private boolean fits(StateKind kind, long addedBytes, Need need) {
        boolean withReserved = need != Need.ADMITTED;
        long ofKind = addedBytes + (withReserved ? reservedByKind[kind.ordinal()] : 0);
        long total = usedBytes()
                + addedBytes
                + (withReserved ? Arrays.stream(reservedByKind).sum() : 0);
        boolean isWithin = !isHeapFull && (need == Need.NEW ? total <= maxBytes : isTolerated(total));
        return isWithin
                || switch (need) {
                    case NEW, EXTENSION, ADMITTED -> isGuaranteed(kind, ofKind);
                    case UPKEEP -> contentBytes(kind) + ofKind <= maxBytes / (isHeapFull ? LAST_PART : DOMINANT_PART);
                };
    }

    private boolean isGuaranteed(StateKind kind, long addedBytes) {
        return !isHeapFull && usedBytes(kind) + addedBytes <= maxBytes / GUARANTEED_PART;
    }

    private boolean isTolerated(long totalBytes) {
        return totalBytes - maxBytes <= maxBytes / TOLERATED_PART;
    }

    private long usedBytes(StateKind kind) {
        return counts.bytes(kind) + contentBytes(kind);
    }

    private long contentBytes(StateKind kind) {
        LongSupplier bytes = contents.get(kind);
        return bytes == null ? 0 : bytes.getAsLong();
    }

    private synchronized String cause() {
        if (isHeapFull) {
            return "its heap is almost full; delete topics or groups, or give it more heap";
        }
        StateKind largest = Collections.max(List.of(StateKind.values()), Comparator.comparingLong(this::usedBytes));
        return "they would exceed highwater.state.max.bytes=" + maxBytes + ", of which " + largest.inWords() + " use "
                + usedBytes(largest) + "; " + largest.remedy()
                + ", or raise that limit, which by default follows the heap";
    }
}
