package io.highwater.tiering.plan;

import io.highwater.storage.epoch.LeaderEpoch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The leader epochs of a log, to compare remote segments with. Two logs that have the same epoch at an offset are equal
 * up to it.
 */
public final class Lineage {
    private final List<LeaderEpoch> epochs;
    private final long logEndOffset;
    private final Map<Integer, Integer> indexes = new HashMap<>();

    /** @param epochs rising */
    public Lineage(List<LeaderEpoch> epochs, long logEndOffset) {
        this.epochs = epochs;
        this.logEndOffset = logEndOffset;
        for (int i = 0; i < epochs.size(); i++) {
            indexes.put(epochs.get(i).epoch(), i);
        }
    }

    /** The part of a segment that this log has too; null if there is none. */
    public @Nullable Span shared(RemoteLogSegmentMetadata segment) {
        long theirEnd = segment.endOffset() + 1;
        for (Map.Entry<Integer, Long> theirs :
                segment.segmentLeaderEpochs().descendingMap().entrySet()) {
            Integer at = indexes.get(theirs.getKey());
            if (at != null) {
                long end = Math.min(theirEnd, endOf(at));
                if (Math.max(theirs.getValue(), epochs.get(at).startOffset()) < end) {
                    return new Span(segment, segment.startOffset(), end, theirs.getKey());
                }
            }
            theirEnd = Math.min(theirEnd, theirs.getValue());
        }
        return null;
    }

    /** The epochs of the records in [start, end), as the metadata of a segment has them. */
    public Map<Integer, Long> within(long start, long end) {
        Map<Integer, Long> found = new TreeMap<>();
        for (int i = 0; i < epochs.size(); i++) {
            long first = Math.max(start, epochs.get(i).startOffset());
            if (first < Math.min(end, endOf(i))) {
                found.put(epochs.get(i).epoch(), first);
            }
        }
        return found;
    }

    /**
     * The epochs, and before them those of the remote segments that lead up to them. A log that has lost its file of
     * epochs knows only those of its local records.
     */
    public List<LeaderEpoch> extendedBackTo(long logStartOffset, List<RemoteLogSegmentMetadata> segments) {
        if (epochs.isEmpty() || epochs.get(0).startOffset() <= logStartOffset) {
            return epochs;
        }
        List<RemoteLogSegmentMetadata> lastFirst = segments.stream()
                .filter(RemoteLog::isReadable)
                .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::endOffset)
                        .thenComparing(segment -> segment.segmentLeaderEpochs().lastKey())
                        .reversed())
                .toList();
        Lineage known = this;
        for (RemoteLogSegmentMetadata segment : lastFirst) {
            if (known.epochs.get(0).startOffset() > logStartOffset && known.isPrecededBy(segment)) {
                known = known.withEarlier(segment);
            }
        }
        return known.epochs;
    }

    /**
     * As {@link #extendedBackTo}. No local batch confirms the epochs of remote records, and their file has no checksum. So
     * if they leave records without a segment, and the segments' own epochs leave fewer, those are taken.
     */
    public List<LeaderEpoch> agreedWith(
            List<RemoteLogSegmentMetadata> segments, long logStartOffset, long localStartOffset) {
        List<LeaderEpoch> extended = extendedBackTo(logStartOffset, segments);
        long missing = missingOffsets(extended, segments, logStartOffset, localStartOffset);
        if (localStartOffset >= logEndOffset || missing == 0) {
            return extended;
        }
        List<LeaderEpoch> local = within(localStartOffset, logEndOffset).entrySet().stream()
                .map(epoch -> new LeaderEpoch(epoch.getKey(), epoch.getValue()))
                .collect(Collectors.toCollection(ArrayList::new));
        epochs.stream().filter(epoch -> epoch.startOffset() >= logEndOffset).forEach(local::add);
        List<LeaderEpoch> fromStore = new Lineage(local, logEndOffset).extendedBackTo(logStartOffset, segments);
        return missingOffsets(fromStore, segments, logStartOffset, localStartOffset) < missing ? fromStore : extended;
    }

    private long missingOffsets(
            List<LeaderEpoch> history, List<RemoteLogSegmentMetadata> segments, long start, long end) {
        if (start >= end) {
            return 0;
        }
        return end
                - start
                - RemoteLog.of(segments, new Lineage(history, logEndOffset), start).spans().stream()
                        .mapToLong(span ->
                                Math.max(0, Math.min(span.endOffset(), end) - Math.max(span.startOffset(), start)))
                        .sum();
    }

    private boolean isPrecededBy(RemoteLogSegmentMetadata segment) {
        LeaderEpoch first = epochs.get(0);
        boolean adjoins = segment.endOffset() + 1 == first.startOffset() && lastEpochOf(segment) <= first.epoch();
        return segment.startOffset() < first.startOffset() && (adjoins || shared(segment) != null);
    }

    private Lineage withEarlier(RemoteLogSegmentMetadata segment) {
        LeaderEpoch first = epochs.get(0);
        NavigableMap<Integer, Long> all = new TreeMap<>();
        epochs.forEach(epoch -> all.put(epoch.epoch(), epoch.startOffset()));
        segment.segmentLeaderEpochs().headMap(first.epoch(), true).forEach((epoch, start) -> {
            if (start < first.startOffset()) {
                all.put(epoch, start);
            }
        });
        return new Lineage(
                all.entrySet().stream()
                        .map(epoch -> new LeaderEpoch(epoch.getKey(), epoch.getValue()))
                        .toList(),
                logEndOffset);
    }

    /** The epoch of a segment's last record. Kafka also lists epochs without records. */
    public static int lastEpochOf(RemoteLogSegmentMetadata segment) {
        return segment.segmentLeaderEpochs().entrySet().stream()
                .filter(epoch -> epoch.getValue() <= segment.endOffset())
                .mapToInt(Map.Entry::getKey)
                .max()
                .orElse(-1);
    }

    private long endOf(int index) {
        return index + 1 < epochs.size() ? epochs.get(index + 1).startOffset() : logEndOffset;
    }
}
