package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The segments of one log, ascending by base offset, the last one active. Only the log's owner changes the list, and
 * may call the methods that return a {@link Segment}. Other threads get a {@link SegmentCondition} here, which leads to
 * no file, and leases from a {@link LogView}. {@code ArchitectureTest} checks that.
 */
final class SegmentList {
    /** Passing a segment without aborts reads no file. */
    private static final int SEGMENTS_PER_STEP = 16;

    private volatile Content content = new Content(new Segment[0], 0);

    /** One object, so that no reader sees a removal before it is counted. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Content(Segment[] segments, int removals) {}

    /** How often segments have left the list. */
    int removals() {
        return content.removals;
    }

    boolean isEmpty() {
        return content.segments.length == 0;
    }

    int size() {
        return content.segments.length;
    }

    Segment first() {
        return content.segments[0];
    }

    Segment active() {
        Segment[] now = content.segments;
        return now[now.length - 1];
    }

    /** All segments in order; a copy. */
    List<Segment> all() {
        return List.of(content.segments);
    }

    /**
     * The last segment whose base offset is at most {@code offset}, or else the first one, and all segments behind it.
     */
    List<Segment> from(long offset) {
        Segment[] now = content.segments;
        return List.of(Arrays.copyOfRange(now, Math.max(0, floor(now, offset)), now.length));
    }

    /** The last segment whose base offset is at most {@code offset}; null if there is none. */
    @Nullable
    Segment floor(long offset) {
        Segment[] now = content.segments;
        int at = floor(now, offset);
        return at < 0 ? null : now[at];
    }

    /** The segment behind the one at {@code baseOffset}; null if that is the last. */
    @Nullable
    Segment higher(long baseOffset) {
        Segment[] now = content.segments;
        int next = floor(now, baseOffset) + 1;
        return next < now.length ? now[next] : null;
    }

    /** See {@link #floor}. */
    @Nullable
    SegmentCondition conditionAt(long offset) {
        Segment segment = floor(offset);
        return segment == null ? null : segment.condition();
    }

    /** See {@link #higher}. */
    @Nullable
    SegmentCondition conditionAbove(long baseOffset) {
        Segment segment = higher(baseOffset);
        return segment == null ? null : segment.condition();
    }

    /** The first segment behind the one at {@code baseOffset} that {@link Segment#mayHaveAborted}; null if none. */
    @Nullable
    Segment higherWithAborted(long baseOffset) {
        Segment[] now = content.segments;
        for (int at = floor(now, baseOffset) + 1; at < now.length; at++) {
            if (now[at].mayHaveAborted()) {
                return now[at];
            }
        }
        return null;
    }

    /** Whether the segment with this offset, or a later one, {@link Segment#mayHaveAborted}. */
    boolean mayHaveAbortedFrom(long offset) {
        Segment first = floor(offset);
        return (first != null && first.mayHaveAborted()) || higherWithAborted(offset) != null;
    }

    /** See {@link SharedLog#abortSearchSteps}. */
    long abortSearchSteps(long fetchOffset, long enough) {
        Segment[] now = content.segments;
        int first = floor(now, fetchOffset);
        if (first < 0) {
            return 0;
        }
        long steps = ((long) now.length - first) / SEGMENTS_PER_STEP;
        for (int at = first; at < now.length && steps < enough; at++) {
            if (now[at].mayHaveAborted()) {
                steps += now[at].condition().abortsFrom(fetchOffset);
            }
        }
        return steps;
    }

    SegmentCondition activeCondition() {
        return active().condition();
    }

    /** See {@link #from}. */
    List<SegmentCondition> conditionsFrom(long offset) {
        return from(offset).stream().map(Segment::condition).toList();
    }

    List<SegmentCondition> conditions() {
        return conditionsFrom(0);
    }

    long firstBaseOffset() {
        return first().baseOffset();
    }

    void add(Segment segment) {
        Segment[] now = content.segments;
        if (now.length > 0 && now[now.length - 1].baseOffset() >= segment.baseOffset()) {
            throw new IllegalStateException(segment + " is not beyond " + now[now.length - 1]);
        }
        Segment[] longer = Arrays.copyOf(now, now.length + 1);
        longer[now.length] = segment;
        content = new Content(longer, removals());
    }

    void removeAll(Collection<Segment> removed) {
        Set<Segment> gone = Set.copyOf(removed);
        keepOnly(all().stream().filter(s -> !gone.contains(s)).toList());
    }

    /**
     * Puts segments into the place of neighbours; false, and nothing has changed, if one of them is not here any more.
     */
    boolean replace(List<Segment> neighbours, List<Segment> by) {
        List<Segment> now = new ArrayList<>(List.of(content.segments));
        int from = now.indexOf(neighbours.get(0));
        int to = from + neighbours.size();
        if (from < 0 || to > now.size() || !now.subList(from, to).equals(neighbours)) {
            return false;
        }
        now.subList(from, to).clear();
        now.addAll(from, by);
        keepOnly(now);
        return true;
    }

    /** As {@link #replace}, for leased neighbours. Returns them, or none if nothing has changed. */
    List<Segment> replaceLeased(List<SegmentLease> neighbours, List<Segment> by) {
        List<Segment> found = new ArrayList<>();
        for (SegmentLease lease : neighbours) {
            Segment segment = floor(lease.baseOffset());
            if (segment == null || !lease.isOf(segment)) {
                return List.of();
            }
            found.add(segment);
        }
        return replace(found, by) ? found : List.of();
    }

    private void keepOnly(List<Segment> remaining) {
        content = new Content(remaining.toArray(Segment[]::new), removals() + 1);
    }

    long sizeBytes() {
        long sum = 0;
        for (Segment segment : content.segments) {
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
