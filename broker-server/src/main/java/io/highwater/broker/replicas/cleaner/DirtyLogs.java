package io.highwater.broker.replicas.cleaner;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.compaction.DirtyRange;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the log that is compacted next: of those that are due, the one with the largest dirty part. For cleaner
 * threads; may wait for the disk.
 */
final class DirtyLogs {
    private static final Logger LOG = LoggerFactory.getLogger(DirtyLogs.class);

    private final Supplier<Collection<Partition>> partitions;

    /** Logs that a thread compacts now. Guarded by this. */
    private final Set<Partition> underWay = new HashSet<>();

    /** The largest dirty part of a log at the last look, 0 to 1. */
    private volatile double largestRatio;

    /** @param partitions all that are hosted */
    DirtyLogs(Supplier<Collection<Partition>> partitions) {
        this.partitions = partitions;
    }

    /** A log that is due. */
    record DirtyLog(Partition partition, DirtyRange range) {}

    /**
     * The next one, which no other thread gets before {@link #release}; null if none is due.
     *
     * @param most so many may be compacted at the same time
     * @param skipped none of these
     */
    synchronized @Nullable DirtyLog take(int most, Set<Partition> skipped) {
        if (underWay.size() >= most) {
            return null;
        }
        DirtyLog next = null;
        double largest = 0;
        for (Partition partition : partitions.get()) {
            DirtyRange range = underWay.contains(partition) ? null : look(partition);
            if (range != null) {
                largest = Math.max(largest, range.dirtyRatio());
                boolean isDue = !skipped.contains(partition)
                        && range.isDue(partition.log().settings().compaction());
                if (isDue && (next == null || range.dirtyRatio() > next.range.dirtyRatio())) {
                    next = new DirtyLog(partition, range);
                }
            }
        }
        largestRatio = largest;
        if (next != null) {
            underWay.add(next.partition);
        }
        return next;
    }

    synchronized void release(Partition partition) {
        underWay.remove(partition);
    }

    double largestRatio() {
        return largestRatio;
    }

    private static @Nullable DirtyRange look(Partition partition) {
        try {
            return partition.cleaning().dirtyRange();
        } catch (RuntimeException e) {
            warnUncleanable(partition, e);
            return null;
        }
    }

    static void warnUncleanable(Partition partition, RuntimeException cause) {
        if (partition.cleaning().isUncleanable()) {
            LOG.warn(
                    "[{}] cannot be compacted, and is not tried again before the next start; other logs are not affected",
                    partition.topicPartition(),
                    cause);
        }
    }
}
