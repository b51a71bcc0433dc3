package io.highwater.tiering.rebuild;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** The offsets that some segments have, by leader epoch. Records with the same epoch and offset are the same. */
final class EpochRanges {
    /** For each epoch, the ends (exclusive) by their starts. The ranges do not touch. */
    private final Map<Integer, NavigableMap<Long, Long>> byEpoch = new HashMap<>();

    /** In the order of their start offsets. */
    void add(RemoteLogSegmentMetadata segment) {
        segment.segmentLeaderEpochs().forEach((epoch, start) -> {
            NavigableMap<Long, Long> ranges = byEpoch.computeIfAbsent(epoch, none -> new TreeMap<>());
            Map.Entry<Long, Long> before = ranges.floorEntry(start);
            long first = before != null && before.getValue() >= start ? before.getKey() : start;
            ranges.merge(first, endOf(segment, epoch), Math::max);
        });
    }

    /** Whether all records of a segment below an offset are among them. */
    boolean has(RemoteLogSegmentMetadata segment, long belowOffset) {
        return segment.segmentLeaderEpochs().entrySet().stream()
                .allMatch(epoch ->
                        has(epoch.getKey(), epoch.getValue(), Math.min(belowOffset, endOf(segment, epoch.getKey()))));
    }

    private boolean has(int epoch, long start, long end) {
        Map.Entry<Long, Long> range =
                byEpoch.getOrDefault(epoch, Collections.emptyNavigableMap()).floorEntry(start);
        return start >= end || (range != null && range.getValue() >= end);
    }

    private static long endOf(RemoteLogSegmentMetadata segment, int epoch) {
        Map.Entry<Integer, Long> next = segment.segmentLeaderEpochs().higherEntry(epoch);
        return next == null ? segment.endOffset() + 1 : next.getValue();
    }
}
