package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch;
import io.highwater.broker.peer.FetchedBatch.Outcome;
import io.highwater.controlplane.PartitionView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * What searches have learned about where transactions end. Without it, each step within a long transaction would read on
 * to its marker anew. All readers share it, so it takes only what a fetch has shown, and nothing of a cursor.
 * The thread of searches.
 */
final class KnownMarkers {
    /** A step that finds more begins with none. */
    static final int MAX_STRETCHES = 2_000;

    /**
     * Offsets without a marker of one producer, up to {@code endOffset} (exclusive).
     *
     * @param marker the one at the end; null if that offset has not been read
     */
    record Stretch(long endOffset, @Nullable Outcome marker) {}

    /** With the epoch, because an unclean election can change what an offset holds. */
    private record Log(TopicIdPartition partition, int leaderEpoch) {}

    /** By producer, and then by first offset. */
    private final Map<Log, Map<Long, NavigableMap<Long, Stretch>>> logs = new HashMap<>();

    private int added;

    /** Before a step, which then adds at most one stretch for each of its records. */
    void trim() {
        if (added > MAX_STRETCHES) {
            logs.clear();
            added = 0;
        }
    }

    /** The longest known stretch that has this record, whose outcome is unknown. */
    Stretch around(PartitionView partition, FoundRecord record) {
        var stretches = producers(partition).computeIfAbsent(record.producerId(), id -> new TreeMap<>());
        long first = record.preview().offset();
        Stretch stretch = new Stretch(record.unmarkedEndOffset(), null);
        var earlier = stretches.floorEntry(first);
        if (earlier != null && earlier.getValue().endOffset > first) {
            first = earlier.getKey();
            stretch = joined(stretch, earlier.getValue());
        } else {
            added++;
        }
        for (var later = stretches.higherEntry(first);
                later != null && later.getKey() <= stretch.endOffset;
                later = stretches.higherEntry(first)) {
            stretch = joined(stretch, later.getValue());
            stretches.remove(later.getKey());
        }
        stretches.put(first, stretch);
        return stretch;
    }

    /** Lengthens all stretches that end within what one fetch has brought. */
    void onFetched(PartitionView partition, long fromOffset, long endOffset, List<FetchedBatch> batches) {
        Map<Long, NavigableMap<Long, Stretch>> markers = new HashMap<>();
        for (FetchedBatch batch : batches) {
            RecordBatch header = batch.header();
            if (header.isControlBatch()) {
                markers.computeIfAbsent(header.producerId(), id -> new TreeMap<>())
                        .put(header.baseOffset(), new Stretch(header.baseOffset(), batch.outcome()));
            }
        }
        producers(partition)
                .forEach((producer, stretches) -> stretches.replaceAll((first, stretch) -> {
                    if (stretch.marker != null || stretch.endOffset < fromOffset || stretch.endOffset >= endOffset) {
                        return stretch;
                    }
                    var own = markers.get(producer);
                    var next = own == null ? null : own.ceilingEntry(stretch.endOffset);
                    return next == null ? new Stretch(endOffset, null) : next.getValue();
                }));
    }

    private Map<Long, NavigableMap<Long, Stretch>> producers(PartitionView partition) {
        return logs.computeIfAbsent(
                new Log(partition.topicIdPartition(), partition.leaderEpoch()), log -> new HashMap<>());
    }

    /** Of two that touch. */
    private static Stretch joined(Stretch one, Stretch other) {
        return one.marker != null || (other.marker == null && one.endOffset > other.endOffset) ? one : other;
    }
}
