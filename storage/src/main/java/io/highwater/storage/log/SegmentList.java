package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The segments of one log, ascending by base offset, the last one active. Changed under the partition's lock by
 * replacing the array; readers keep the array that they read. A segment that a reader finds closed is no longer in the
 * list: read the list again.
 */
final class SegmentList {
    private static final Segment[] NONE = new Segment[0];

    private volatile Segment[] segments = NONE;

    boolean isEmpty() {
        return segments.length == 0;
    }

    int size() {
        return segments.length;
    }

    Segment first() {
        return segments[0];
    }

    Segment active() {
        Segment[] now = segments;
        return now[now.length - 1];
    }

    /** All segments in order; a copy. */
    List<Segment> all() {
        return List.of(segments);
    }

    /**
     * The last segment whose base offset is at most {@code offset}, or else the first one, and all segments behind it.
     */
    List<Segment> from(long offset) {
        Segment[] now = segments;
        return List.of(now).subList(Math.max(0, floor(now, offset)), now.length);
    }

    /** The last segment whose base offset is at most {@code offset}; null if there is none. */
    @Nullable
    Segment floor(long offset) {
        Segment[] now = segments;
        int at = floor(now, offset);
        return at < 0 ? null : now[at];
    }

    /** The segment behind the one at {@code baseOffset}; null if that is the last. */
    @Nullable
    Segment higher(long baseOffset) {
        Segment[] now = segments;
        int next = floor(now, baseOffset) + 1;
        return next < now.length ? now[next] : null;
    }

    /**
     * The segment to look at after this one; null if that was the last. If a compaction has put another one into its
     * place meanwhile, that is the next: it holds what followed here, too.
     */
    @Nullable
    Segment behind(SegmentLease segment) {
        Segment[] now = segments;
        int at = floor(now, segment.baseOffset());
        if (at >= 0 && !segment.isOf(now[at])) {
            return now[at];
        }
        return at + 1 < now.length ? now[at + 1] : null;
    }

    void add(Segment segment) {
        Segment[] now = segments;
        if (now.length > 0 && now[now.length - 1].baseOffset() >= segment.baseOffset()) {
            throw new IllegalStateException(segment + " is not behind " + now[now.length - 1]);
        }
        Segment[] longer = Arrays.copyOf(now, now.length + 1);
        longer[now.length] = segment;
        segments = longer;
    }

    /** Replaces all segments with this one. */
    void replaceAll(Segment only) {
        segments = new Segment[] {only};
    }

    void removeAll(Collection<Segment> removed) {
        Set<Segment> gone = Set.copyOf(removed);
        segments = Stream.of(segments).filter(s -> !gone.contains(s)).toArray(Segment[]::new);
    }

    /**
     * Puts a segment into the place of neighbours; false, and nothing has changed, if one of them is not here any more.
     */
    boolean replace(List<Segment> neighbours, Segment by) {
        List<Segment> now = new ArrayList<>(List.of(segments));
        int from = now.indexOf(neighbours.get(0));
        int to = from + neighbours.size();
        if (from < 0 || to > now.size() || !now.subList(from, to).equals(neighbours)) {
            return false;
        }
        now.subList(from, to).clear();
        now.add(from, by);
        segments = now.toArray(Segment[]::new);
        return true;
    }

    long sizeBytes() {
        long sum = 0;
        for (Segment segment : segments) {
            sum += segment.sizeBytes();
        }
        return sum;
    }

    private static int floor(Segment[] sorted, long offset) {
        int last = sorted.length - 1;
        if (last >= 0 && sorted[last].baseOffset() <= offset) {
            return last; // the usual case: most reads are near the end
        }
        int low = 0;
        int high = last;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (sorted[middle].baseOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low - 1;
    }
}
