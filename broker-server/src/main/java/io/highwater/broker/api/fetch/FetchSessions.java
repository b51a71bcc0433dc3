package io.highwater.broker.api.fetch;

import io.highwater.broker.limits.memory.MemoryPool;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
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
 *
 * <p>A reader without a session asks for one with each fetch. So the sessions are kept in the orders of these rules, and
 * only the first of each order is looked at.
 */
public final class FetchSessions {
    static final long MIN_LIFE_MS = 120_000;

    /** For each unit of {@link FetchSession#weight}, which is about a partition that rests. */
    static final int PARTITION_BYTES = 300;

    private static final Comparator<Slot> BY_WORTH = Comparator.<Slot, Boolean>comparing(slot -> slot.privileged)
            .thenComparingInt(slot -> slot.size)
            .thenComparingInt(slot -> slot.session.id());

    private final int maxSessions;
    private final LongSupplier clockMs;
    private final MemoryPool pool;
    private final MemoryPool.Holding memory;

    /** Least recently used first. */
    private final Map<Integer, Slot> slots = new LinkedHashMap<>();

    /** Those that are not yet in {@link #old}, oldest first. */
    private final Set<Slot> young = new LinkedHashSet<>();

    /** Those that are older than {@link #MIN_LIFE_MS}. */
    private final NavigableSet<Slot> old = new TreeSet<>(BY_WORTH);

    private final NavigableSet<Slot> ofConsumers = new TreeSet<>(BY_WORTH);

    /** Sessions of consumers add and remove themselves. No other lock is taken under that of this set. */
    private final Set<FetchSession> unreadable = Collections.synchronizedSet(new LinkedHashSet<>());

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

        boolean isWorthLessThan(boolean otherPrivileged, int otherSize) {
            return privileged == otherPrivileged ? size < otherSize : otherPrivileged;
        }
    }

    /** Creates a session for these partitions; null if there is no place for it. */
    @Nullable
    FetchSession create(boolean privileged, boolean byTopicId, List<RequestedPartition> wanted) {
        long weight = FetchSession.weightOf(wanted);
        synchronized (this) {
            long nowMs = clockMs.getAsLong();
            if (!privileged && !makeRoomFor(weight, nowMs)) {
                return null;
            }
            if (slots.size() >= maxSessions && !evict(victimFor(privileged, wanted.size(), nowMs))) {
                return null;
            }
            FetchSession session = new FetchSession(newId(), byTopicId, wanted);
            Slot slot = new Slot(session, privileged, nowMs);
            slots.put(session.id(), slot);
            young.add(slot);
            if (!privileged) {
                ofConsumers.add(slot);
                session.listWhileUnreadable(unreadable);
            }
            memory.add(PARTITION_BYTES * slot.weight);
            return session;
        }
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
        Slot slot = slots.remove(session.id());
        if (slot != null) {
            slots.put(session.id(), slot);
            slot.usedMs = clockMs.getAsLong();
            long growth = session.weight() - slot.weight;
            if (growth != 0) {
                slot.weight += growth;
                memory.resize(memory.bytes() + PARTITION_BYTES * growth);
            }
            resize(slot, session.size());
            if (growth > 0 && !slot.privileged && !makeRoomFor(0, slot.usedMs)) {
                close(session.id());
            }
        }
    }

    /** Ends a session, if there is one of that id. */
    synchronized void close(int id) {
        Slot slot = slots.remove(id);
        if (slot != null) {
            young.remove(slot);
            old.remove(slot);
            ofConsumers.remove(slot);
            slot.session.listWhileUnreadable(null);
            slot.session.close();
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

    /** The size is part of the order, so it must not change within a sorted set. */
    private void resize(Slot slot, int size) {
        if (size != slot.size) {
            boolean isOld = old.remove(slot);
            ofConsumers.remove(slot);
            slot.size = size;
            if (isOld) {
                old.add(slot);
            }
            if (!slot.privileged) {
                ofConsumers.add(slot);
            }
        }
    }

    /** The session whose place a new one may take, or null. */
    private @Nullable FetchSession victimFor(boolean privileged, int size, long nowMs) {
        FetchSession useless = ofNoUse(nowMs);
        if (useless != null) {
            return useless;
        }
        for (Iterator<Slot> oldest = young.iterator(); oldest.hasNext(); ) {
            Slot slot = oldest.next();
            if (nowMs - slot.createdMs <= MIN_LIFE_MS) {
                break;
            }
            oldest.remove();
            old.add(slot);
        }
        NavigableSet<Slot> evictable = privileged && !ofConsumers.isEmpty() ? ofConsumers : old;
        Slot least = evictable.isEmpty() ? null : evictable.first();
        return least != null && least.isWorthLessThan(privileged, size) ? least.session : null;
    }

    private @Nullable FetchSession ofNoUse(long nowMs) {
        Slot leastUsed = slots.isEmpty() ? null : slots.values().iterator().next();
        if (leastUsed != null && nowMs - leastUsed.usedMs > MIN_LIFE_MS) {
            return leastUsed.session;
        }
        synchronized (unreadable) {
            return unreadable.isEmpty() ? null : unreadable.iterator().next();
        }
    }

    /** Returns whether there was a victim. */
    private boolean evict(@Nullable FetchSession victim) {
        if (victim == null) {
            return false;
        }
        close(victim.id());
        evictions++;
        return true;
    }

    /** Evicts sessions of no use, such as those of killed consumers, until so many more partitions fit. */
    private boolean makeRoomFor(long morePartitions, long nowMs) {
        while (morePartitions + memory.bytes() / PARTITION_BYTES > pool.maxBytes() / PARTITION_BYTES) {
            if (!evict(ofNoUse(nowMs))) {
                return false;
            }
        }
        return true;
    }

    private int newId() {
        int id;
        do {
            id = ThreadLocalRandom.current().nextInt(FetchMetadata.INVALID_SESSION_ID + 1, Integer.MAX_VALUE);
        } while (slots.containsKey(id));
        return id;
    }
}
