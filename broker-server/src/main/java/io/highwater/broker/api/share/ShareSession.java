package io.highwater.broker.api.share;

import io.highwater.broker.coordinator.share.SharePartition;
import io.highwater.broker.coordinator.share.SharePartitions;
import io.highwater.broker.partition.Partition;
import io.highwater.coordination.share.SharePartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The partitions that one member of a share group fetches from this broker. Any thread; guarded by itself. */
final class ShareSession {
    private final String member;

    /** Of all sessions. */
    private final AtomicLong partitionCount;

    private final Map<SharePartitionId, Entry> partitions = new LinkedHashMap<>();
    private Runnable endWait = () -> {};
    private boolean closed;

    private static final class Entry {
        /** False once the member has dropped it. It stays while the member holds records of it. */
        boolean isFetched;

        @Nullable
        SharePartition joined;
    }

    ShareSession(String member, AtomicLong partitionCount) {
        this.member = member;
        this.partitionCount = partitionCount;
    }

    /**
     * Changes the partitions to fetch, and returns how many are new.
     *
     * @param isFull whether {@code added} replaces all earlier ones
     */
    synchronized int update(boolean isFull, List<SharePartitionId> added, List<SharePartitionId> forgotten) {
        if (closed) {
            return 0;
        }
        int before = partitions.size();
        if (isFull) {
            partitions.values().forEach(entry -> entry.isFetched = false);
        }
        added.forEach(id -> partitions.computeIfAbsent(id, none -> new Entry()).isFetched = true);
        forgotten.stream().map(partitions::get).filter(Objects::nonNull).forEach(entry -> entry.isFetched = false);
        partitionCount.addAndGet((long) partitions.size() - before);
        return partitions.size() - before;
    }

    /** The partitions to fetch. Leaves those that were dropped and are not needed for acknowledgements any more. */
    synchronized List<SharePartitionId> fetched() {
        List<SharePartitionId> fetched = new ArrayList<>(partitions.size());
        for (var each = partitions.entrySet().iterator(); each.hasNext(); ) {
            var next = each.next();
            SharePartition joined = next.getValue().joined;
            if (next.getValue().isFetched) {
                fetched.add(next.getKey());
            } else if (joined == null || !joined.isAnyHeldBy(member)) {
                leave(next.getValue());
                each.remove();
            }
        }
        return fetched;
    }

    /** The share partition that the member has joined, or joins now; null if the session does not have it any more. */
    synchronized @Nullable SharePartition joined(SharePartitionId id, Partition partition, SharePartitions all) {
        Entry entry = partitions.get(id);
        if (entry == null) {
            return null;
        }
        // A former session of the member may have left it after this one has joined.
        if (entry.joined == null || !entry.joined.has(member)) {
            entry.joined = all.join(id.group(), partition, member);
        }
        return entry.joined;
    }

    /** At most one fetch of a session waits: the next one ends its wait, and so does {@link #close}. */
    synchronized void onFetch(Runnable newEndWait) {
        endWait.run();
        endWait = newEndWait;
    }

    /** Releases all that the member holds. */
    synchronized void close() {
        closed = true;
        partitions.values().forEach(this::leave);
        partitions.clear();
        endWait.run();
    }

    private void leave(Entry entry) {
        partitionCount.decrementAndGet();
        if (entry.joined != null) {
            entry.joined.leave(member);
        }
    }
}
