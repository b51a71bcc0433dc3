package io.highwater.broker.api.fetch;

import io.highwater.broker.limits.memory.MemoryPool;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of all readers, at most {@code maxSessions}. If there are more, a new one replaces a session that is of no
 * use: it has not been used for two minutes, or it is a consumer's and mostly has unknown or forbidden partitions. Or it
 * replaces a consumer's session, if the new one is a follower's; or a smaller one that is older than two minutes. If
 * there is none, the reader gets no session, and its requests must always be complete. The same if the sessions in use
 * would need more than their pool, except for followers. Any thread.
 */
public final class FetchSessions {
    static final long MIN_LIFE_MS = 120_000;

    /** For each unit of {@link FetchSession#weight}, which is about a partition. */
    static final int PARTITION_BYTES = 200;

    private final int maxSessions;
    private final LongSupplier clockMs;
    private final MemoryPool pool;
    private final MemoryPool.Holding memory;

    /** Least recently used first. */
    private final LinkedHashMap<Integer, Slot> slots = new LinkedHashMap<>(16, 0.75f, true);

    private long evictions;

    /**
     * Creates no sessions yet.
     *
     * @param clockMs a monotonic clock
     */
    public FetchSessions(int maxSessions, MemoryPool pool, LongSupplier clockMs) {
        this.pool = pool;
        this.memory = pool.open(pool);
        this.maxSessions = maxSessions;
        this.clockMs = clockMs;
    }

    private static final class Slot {
        final FetchSession session;
        final boolean privileged;
        final long createdMs;
        long usedMs;
        int size;
        long weight;

        Slot(FetchSession session, boolean privileged, long nowMs) {
            this.session = session;
            this.privileged = privileged;
            this.createdMs = nowMs;
            this.usedMs = nowMs;
            this.size = session.size();
            this.weight = session.weight();
        }

        boolean isOfNoUse(long nowMs) {
            return nowMs - usedMs > MIN_LIFE_MS || (!privileged && session.isMostlyUnreadable());
        }

        /** Whether a new session may take its place at all. */
        boolean isEvictable(boolean newcomerPrivileged, long nowMs) {
            return nowMs - createdMs > MIN_LIFE_MS || (newcomerPrivileged && !privileged);
        }

        boolean isWorthMoreThan(boolean otherPrivileged, int otherSize) {
            return privileged == otherPrivileged ? size > otherSize : privileged;
        }
    }

    /** Creates a session for these partitions; null if there is no place for it. */
    synchronized @Nullable FetchSession create(boolean privileged, boolean byTopicId, List<RequestedPartition> wanted) {
        long nowMs = clockMs.getAsLong();
        FetchSession session = new FetchSession(newId(), byTopicId, wanted);
        if (!privileged && !makeRoomFor(session.weight(), nowMs)) {
            return null;
        }
        if (slots.size() >= maxSessions && !evict(privileged, wanted.size(), nowMs)) {
            return null;
        }
        slots.put(session.id(), new Slot(session, privileged, nowMs));
        memory.add(PARTITION_BYTES * session.weight());
        return session;
    }

    /** The session with that id, or null. */
    synchronized @Nullable FetchSession find(int id) {
        Slot slot = slots.get(id);
        return slot == null ? null : slot.session;
    }

    /** The time of its clock. */
    long nowMs() {
        return clockMs.getAsLong();
    }

    /** Marks the session as used now. */
    synchronized void touch(FetchSession session) {
        Slot slot = slots.get(session.id());
        if (slot != null) {
            slot.usedMs = clockMs.getAsLong();
            long growth = session.weight() - slot.weight;
            if (growth != 0) {
                slot.weight += growth;
                memory.resize(memory.bytes() + PARTITION_BYTES * growth);
            }
            slot.size = session.size();
            if (growth > 0 && !slot.privileged && !makeRoomFor(0, slot.usedMs)) {
                close(session.id());
            }
        }
    }

    /** Ends a session, if there is one of that id. */
    synchronized void close(int id) {
        Slot slot = slots.remove(id);
        if (slot != null) {
            memory.release(PARTITION_BYTES * slot.weight);
        }
    }

    /** How many sessions there are. */
    public synchronized int size() {
        return slots.size();
    }

    /** How many partitions all sessions hold together. */
    public synchronized long partitions() {
        long sum = 0;
        for (Slot slot : slots.values()) {
            sum += slot.size;
        }
        return sum;
    }

    /** How many sessions were replaced so far. */
    public synchronized long evictions() {
        return evictions;
    }

    private boolean evict(boolean privileged, int size, long nowMs) {
        Slot victim = null;
        for (Map.Entry<Integer, Slot> entry : slots.entrySet()) {
            Slot slot = entry.getValue();
            if (slot.isOfNoUse(nowMs)) {
                victim = slot;
                break;
            }
            if (slot.isEvictable(privileged, nowMs)
                    && (victim == null || victim.isWorthMoreThan(slot.privileged, slot.size))) {
                victim = slot;
            }
        }
        if (victim == null) {
            return false;
        }
        if (!victim.isOfNoUse(nowMs) && victim.isWorthMoreThan(privileged, size)) {
            return false;
        }
        close(victim.session.id());
        evictions++;
        return true;
    }

    /** Evicts sessions of no use, such as those of killed consumers, until so many more partitions fit. */
    private boolean makeRoomFor(long morePartitions, long nowMs) {
        long excess = morePartitions + memory.bytes() / PARTITION_BYTES - pool.maxBytes() / PARTITION_BYTES;
        for (Iterator<Slot> oldest = slots.values().iterator(); excess > 0 && oldest.hasNext(); ) {
            Slot slot = oldest.next();
            if (slot.isOfNoUse(nowMs)) {
                oldest.remove();
                evictions++;
                memory.release(PARTITION_BYTES * slot.weight);
                excess -= slot.weight;
            }
        }
        return excess <= 0;
    }

    private int newId() {
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(FetchMetadata.INVALID_SESSION_ID + 1, Integer.MAX_VALUE);
        } while (slots.containsKey(id));
        return id;
    }
}
