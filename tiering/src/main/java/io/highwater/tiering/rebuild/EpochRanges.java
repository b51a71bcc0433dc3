package io.highwater.tiering.rebuild;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** The offsets that some segments have, by leader epoch. Records with the same epoch and offset are the same. */
final class EpochRanges {
    /** For each epoch, the ends (exclusive) by their starts. */
    private final Map<Integer, NavigableMap<Long, Long>> byEpoch = new HashMap<>();

    void add(RemoteLogSegmentMetadata segment) {
        segment.segmentLeaderEpochs()
                .forEach((epoch, start) -> byEpoch.computeIfAbsent(epoch, none -> new TreeMap<>())
                        .merge(start, endOf(segment, epoch), Math::max));
    }

    /** Whether all records of a segment below an offset are among them. */
    boolean has(RemoteLogSegmentMetadata segment, long belowOffset) {
        return segment.segmentLeaderEpochs().entrySet().stream()
                .allMatch(epoch ->
                        has(epoch.getKey(), epoch.getValue(), Math.min(belowOffset, endOf(segment, epoch.getKey()))));
    }

    private boolean has(int epoch, long start, long end) {
        NavigableMap<Long, Long> ranges = byEpoch.getOrDefault(epoch, Collections.emptyNavigableMap());
        for (long next = start; next < end; ) {
            Map.Entry<Long, Long> range = ranges.floorEntry(next);
            if (range == null || range.getValue() <= next) {
                return false;
            }
            next = range.getValue();
        }
        return true;
    }

    private static long endOf(RemoteLogSegmentMetadata segment, int epoch) {
        Map.Entry<Integer, Long> next = segment.segmentLeaderEpochs().higherEntry(epoch);
        return next == null ? segment.endOffset() + 1 : next.getValue();
    }
}
