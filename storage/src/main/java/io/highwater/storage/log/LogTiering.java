package io.highwater.storage.log;

import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What tiered storage may ask a log, and which segments the log must keep for it. The records from the log start to the
 * local start are only in the remote store. Any thread.
 */
public final class LogTiering {
    /** It is not known yet what the store has. */
    public static final long UNKNOWN = -1;

    private final LogState state;

    LogTiering(LogState state) {
        this.state = state;
    }

    /** The store has all local records below this offset; or {@link #UNKNOWN}. */
    public long copiedEndOffset() {
        return state.copiedEndOffset;
    }

    /** Local retention leaves the records from this offset on alone, because their copies may be gone, or may go. */
    public void keepFrom(long offset) {
        state.keptFromOffset = offset;
    }

    /** The segment that contains an offset, to be closed; null if there is none, or its files may still change. */
    public @Nullable SegmentExport export(long offset) {
        return LogView.inOneState(state, view -> {
            SegmentCondition next = state.segments.conditionAbove(offset);
            SegmentLease segment = view.segmentAt(offset);
            if (next == null
                    || segment == null
                    || segment.baseOffset() > offset
                    || segment.condition().hasZeros()) {
                return null;
            }
            view.keepSegment();
            return new SegmentExport(state, segment, next.baseOffset());
        });
    }

    /** The sizes in bytes of the segments from the one with this offset on. The last is that of the active one. */
    public List<Integer> sizesFrom(long offset) {
        return state.segments.conditionsFrom(offset).stream()
                .map(SegmentCondition::sizeBytes)
                .toList();
    }

    /** Bytes of the segments that begin at or behind an offset. */
    public long bytesBehind(long offset) {
        return state.segments.conditionsFrom(offset).stream()
                .filter(segment -> segment.baseOffset() >= offset)
                .mapToLong(SegmentCondition::sizeBytes)
                .sum();
    }
}
