package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.wire.frame.ResponseMemory;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Limits the fetched records that wait for disk workers. While a log directory has too many, none of its
 * partitions is fetched. Those of other directories go on, because its disk may hang. Used on the fetcher's event loop.
 */
final class WaitingCopies {
    /** What waits for a hung disk may fill the pool. So much can still wait for each other disk. */
    private static final int USUAL_BYTES = 2 << 20;

    private final MemoryPool pool;
    private final long maxBytes;
    private final Executor loop;
    private final Runnable onRoom;
    private final Map<DirectoryDisk, Long> bytes = new HashMap<>();
    private int hugeResponses;

    /** Has an entry for each directory that is over the limit. */
    private final Map<DirectoryDisk, Set<FollowedPartition>> heldBack = new HashMap<>();

    /**
     * @param maxBytes for each log directory
     * @param onRoom called when partitions can be fetched again
     */
    WaitingCopies(MemoryPool pool, long maxBytes, Executor loop, Runnable onRoom) {
        this.pool = pool;
        this.maxBytes = maxBytes;
        this.loop = loop;
        this.onRoom = onRoom;
    }

    /** See {@link FollowerSide.Keeper}. Large records stay in their response, because a copy might not fit the heap. */
    @Nullable
    FetchedRecords keep(FetchedRecords records, ResponseMemory response, DirectoryDisk disk, Future<?> until) {
        int frameBytes = response.bytesWorthKeeping(records.bytes().remaining());
        int sizeBytes = Math.max(frameBytes, records.bytes().remaining());
        MemoryPool.Holding holding = pool.open(disk);
        if (!pool.isFull() || (sizeBytes <= USUAL_BYTES && bytes.getOrDefault(disk, 0L) == 0)) {
            holding.add(sizeBytes);
        } else if (!holding.tryTake(sizeBytes)) {
            return null;
        }
        Runnable free = frameBytes > 0 ? response.keep() : () -> {};
        hugeResponses += sizeBytes > pool.maxBytes() ? 1 : 0;
        if (bytes.merge(disk, (long) sizeBytes, Long::sum) > maxBytes) {
            heldBack.putIfAbsent(disk, new HashSet<>());
        }
        until.onComplete(done -> {
            free.run();
            holding.releaseAll();
            loop.execute(() -> onAppended(disk, sizeBytes));
        });
        return frameBytes > 0 ? records : records.copy();
    }

    /** Whether one response has more than the whole pool, so that another one like it might not fit beside it. */
    boolean holdsBackAll() {
        return hugeResponses > 0;
    }

    /** Before each request: makes those partitions busy whose directory is over the limit. */
    void holdBack(Collection<FollowedPartition> all) {
        if (heldBack.isEmpty()) {
            return;
        }
        for (FollowedPartition followed : all) {
            Set<FollowedPartition> held = heldBack.get(followed.partition().disk());
            if (held != null && held.add(followed)) {
                followed.beginWork();
            }
        }
    }

    private void onAppended(DirectoryDisk disk, long sizeBytes) {
        boolean wasHuge = sizeBytes > pool.maxBytes();
        hugeResponses -= wasHuge ? 1 : 0;
        Set<FollowedPartition> released =
                bytes.merge(disk, -sizeBytes, Long::sum) > maxBytes ? null : heldBack.remove(disk);
        if (released != null) {
            released.forEach(FollowedPartition::endWork);
        }
        if (released != null || wasHuge) {
            onRoom.run();
        }
    }
}
