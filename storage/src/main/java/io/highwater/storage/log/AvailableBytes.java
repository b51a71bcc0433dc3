package io.highwater.storage.log;

import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentCondition;
import java.io.IOException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that a log has for one waiting fetch. It looks up the position of the fetch offset once, and subtracts
 * it from that of the bound, which all fetches of the log share. The count only decides when the fetch reads again, so a
 * truncation or a repair meanwhile may make it wrong. Any thread. Hot.
 */
public final class AvailableBytes {
    /** More than any fetch asks for, so that a waiting one reads again. */
    public static final int PLENTY = Integer.MAX_VALUE;

    /** There are some bytes, but counting them may wait for the disk. */
    public static final int COLD = -1;

    private final LogState state;
    private final long fetchOffset;
    private volatile @Nullable Position start;
    private volatile @Nullable Position end;

    /** Where the batch with an offset begins, or will. The position is negative if a read has not found it. */
    record Position(long offset, long segmentBaseOffset, int position, int truncations) {}

    AvailableBytes(LogState state, long fetchOffset) {
        this.state = state;
        this.fetchOffset = fetchOffset;
    }

    /**
     * The bytes from the fetch offset up to {@code bound} (exclusive), at most {@code maxBytes}. {@link #PLENTY} if a read
     * would fail, or would get no more by waiting.
     *
     * @param mayWait whether this thread may wait for the disk; if not, the result may be {@link #COLD}
     */
    public int below(long bound, int maxBytes, boolean mayWait) {
        Position from = find(fetchOffset, start, mayWait); // also without bytes, because it is cheapest now
        start = from;
        if (bound <= fetchOffset) {
            return 0;
        }
        Position to = find(bound, end, mayWait);
        end = to;
        if (from == null || to == null) {
            return COLD;
        }
        if (to.position < 0 || from.position < 0) {
            return PLENTY;
        }
        if (fetchOffset == to.segmentBaseOffset) { // the log may have rolled since the first lookup
            return Math.min(maxBytes, to.position);
        }
        // A response has records of one segment only, so if there is a later segment, waiting brings no more.
        return from.segmentBaseOffset != to.segmentBaseOffset
                ? PLENTY
                : Math.max(0, Math.min(maxBytes, to.position - from.position));
    }

    /** Null if that may wait for the disk. */
    private @Nullable Position find(long offset, @Nullable Position known, boolean mayWait) {
        if (known != null && known.offset == offset) {
            return known;
        }
        int truncations = state.truncationVersion();
        Position shared = state.lastFoundPosition;
        if (shared != null && shared.offset == offset && shared.truncations == truncations) {
            return shared;
        }
        Position found = lookUp(offset, truncations, mayWait);
        if (found != null && found.position >= 0) {
            state.lastFoundPosition = found;
        }
        return found;
    }

    private @Nullable Position lookUp(long offset, int truncations, boolean mayWait) {
        SegmentCondition segment = state.segments.conditionAt(offset);
        int position = segment == null ? -1 : segment.positionAtEnd(offset);
        if (segment != null && position >= 0) {
            return new Position(offset, segment.baseOffset(), position, truncations);
        }
        if (!mayWait && !state.reader.isHot(offset)) {
            return null;
        }
        try {
            // No batch fits into one byte, so the slice is empty, and has only the position.
            LogSlice slice = LogView.inOneState(state, view -> view.read(offset, 1, Long.MAX_VALUE, false));
            return slice == null
                    ? new Position(offset, -1, -1, truncations)
                    : new Position(offset, slice.segmentBaseOffset(), slice.position(), truncations);
        } catch (IOException | KafkaStorageException e) {
            return new Position(offset, -1, -1, truncations); // the fetch fails as well, and reports it
        }
    }
}
