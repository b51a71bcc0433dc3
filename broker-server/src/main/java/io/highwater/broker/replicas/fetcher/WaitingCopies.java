package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.disk.DirectoryDisk;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Limits the fetched records that wait on the heap for disk workers. While a log directory has too many, none of its
 * partitions is fetched. Those of other directories go on, because its disk may hang. Used on the fetcher's event loop.
 */
final class WaitingCopies {
    private final long maxBytes;
    private final Executor loop;
    private final Runnable onRoom;
    private final Map<DirectoryDisk, Long> bytes = new HashMap<>();

    /** Has an entry for each directory that is over the limit. */
    private final Map<DirectoryDisk, Set<FollowedPartition>> heldBack = new HashMap<>();

    /**
     * @param maxBytes for each log directory
     * @param onRoom called when partitions can be fetched again
     */
    WaitingCopies(long maxBytes, Executor loop, Runnable onRoom) {
        this.maxBytes = maxBytes;
        this.loop = loop;
        this.onRoom = onRoom;
    }

    /** So many bytes wait for that disk until {@code appended} completes. */
    void countUntil(Future<?> appended, DirectoryDisk disk, long sizeBytes) {
        if (appended.isComplete()) {
            return;
        }
        if (bytes.merge(disk, sizeBytes, Long::sum) > maxBytes) {
            heldBack.putIfAbsent(disk, new HashSet<>());
        }
        appended.onComplete(done -> loop.execute(() -> onAppended(disk, sizeBytes)));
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
        Set<FollowedPartition> released =
                bytes.merge(disk, -sizeBytes, Long::sum) > maxBytes ? null : heldBack.remove(disk);
        if (released != null) {
            released.forEach(FollowedPartition::endWork);
            onRoom.run();
        }
    }
}
