package io.highwater.coordination.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The status of each offset from the oldest unfinished record to the last one that was looked at. Its size follows the
 * number of different neighbours, not of offsets, so a gap of any length costs one entry.
 */
final class RecordRanges {
    /** By first offset. Each range ends before the next one, the last before {@link #endOffset}. */
    private final TreeMap<Long, RecordStatus> ranges = new TreeMap<>();

    /** Exclusive. */
    private long endOffset;

    /** The number of the last change that must be stored. */
    private long version;

    /** Both offsets are inclusive. */
    record Range(long firstOffset, long lastOffset, RecordStatus status) {
        long size() {
            return lastOffset - firstOffset + 1;
        }

        RecordState state() {
            return status.state();
        }
    }

    RecordRanges(long startOffset) {
        this.endOffset = startOffset;
    }

    long startOffset() {
        return ranges.isEmpty() ? endOffset : ranges.firstKey();
    }

    long endOffset() {
        return endOffset;
    }

    /** The number of offsets, finished or not. */
    long size() {
        return endOffset - startOffset();
    }

    long version() {
        return version;
    }

    long nextVersion() {
        return ++version;
    }

    /** One for each range, but for an acquired one its number of offsets. */
    long weight() {
        long weight = 0;
        long nextOffset = endOffset;
        for (Map.Entry<Long, RecordStatus> range : ranges.descendingMap().entrySet()) {
            weight += range.getValue().state() == RecordState.ACQUIRED ? nextOffset - range.getKey() : 1;
            nextOffset = range.getKey();
        }
        return weight;
    }

    /** The first offset in that state, or -1. */
    long firstIn(RecordState state) {
        for (Map.Entry<Long, RecordStatus> range : ranges.entrySet()) {
            if (range.getValue().state() == state) {
                return range.getKey();
            }
        }
        return -1;
    }

    List<Range> all() {
        return between(startOffset(), endOffset - 1);
    }

    /** A copy of the ranges, cut to these offsets. None below the start offset; a new one above the end. */
    List<Range> between(long firstOffset, long lastOffset) {
        List<Range> found = new ArrayList<>();
        long from = Math.max(firstOffset, startOffset());
        if (from > lastOffset) {
            return found;
        }
        if (from < endOffset) {
            RecordStatus status = statusAt(from);
            for (Map.Entry<Long, RecordStatus> next :
                    ranges.subMap(from, false, lastOffset, true).entrySet()) {
                found.add(new Range(from, next.getKey() - 1, status));
                from = next.getKey();
                status = next.getValue();
            }
            found.add(new Range(from, Math.min(lastOffset, endOffset - 1), status));
        }
        if (lastOffset >= endOffset) {
            found.add(new Range(Math.max(from, endOffset), lastOffset, RecordStatus.NEW));
        }
        return found;
    }

    void set(Range range, RecordStatus status) {
        set(range.firstOffset(), range.lastOffset(), status);
    }

    /** Finished offsets at the start are forgotten. Offsets between the end and {@code firstOffset} become new ones. */
    void set(long firstOffset, long lastOffset, RecordStatus status) {
        long from = Math.max(firstOffset, startOffset());
        if (from > lastOffset) {
            return;
        }
        if (from > endOffset) {
            ranges.put(endOffset, RecordStatus.NEW);
        }
        RecordStatus behind = lastOffset + 1 < endOffset ? statusAt(lastOffset + 1) : null;
        ranges.subMap(from, true, lastOffset + 1, true).clear();
        Map.Entry<Long, RecordStatus> before = ranges.lowerEntry(from);
        if (before == null || !before.getValue().equals(status)) {
            ranges.put(from, status);
        }
        if (behind != null && !behind.equals(status)) {
            ranges.put(lastOffset + 1, behind);
        }
        endOffset = Math.max(endOffset, lastOffset + 1);
        while (!ranges.isEmpty() && ranges.firstEntry().getValue().state().isFinished()) {
            ranges.pollFirstEntry();
        }
    }

    /** Archives those of these offsets that are available, because they have nothing to deliver. */
    void skip(long firstOffset, long lastOffset) {
        for (Range range : between(firstOffset, lastOffset)) {
            if (range.state() == RecordState.AVAILABLE) {
                set(range, range.status().ended(RecordState.ARCHIVED, false, nextVersion()));
            }
        }
    }

    private RecordStatus statusAt(long offset) {
        return ranges.floorEntry(offset).getValue();
    }
}
