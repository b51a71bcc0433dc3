package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.util.ArrayList;
import java.util.List;

/**
 * The segments of one state of a log, for work that takes too long to be repeated. They stay readable if they are deleted
 * or replaced, and then keep their files open until this is closed. Those of a closed log are left out.
 *
 * @param all ascending
 */
record LeasedSegments(List<SegmentLease> all) implements AutoCloseable {
    /** Any thread. See {@link LogView#keepSegments}. */
    static LeasedSegments between(LogState state, long from, long to) {
        return LogView.inOneState(state, view -> view.keepSegments(from, to));
    }

    /** Owner. */
    static LeasedSegments of(List<Segment> segments) {
        return below(Long.MAX_VALUE, segments);
    }

    /** Those of the ascending segments that begin below an offset. Owner or {@link LogView}. Hot: each sync calls it. */
    static LeasedSegments below(long offset, List<Segment> segments) {
        List<SegmentLease> leases = new ArrayList<>(1);
        for (int i = 0; i < segments.size() && segments.get(i).baseOffset() < offset; i++) {
            SegmentLease lease = segments.get(i).lease();
            if (lease != null) {
                leases.add(lease);
            }
        }
        return new LeasedSegments(leases);
    }

    /** The one with an offset, or else the first one, and all later ones. */
    List<SegmentLease> from(long offset) {
        int first = Math.max(0, all.size() - 1);
        while (first > 0 && all.get(first).baseOffset() > offset) {
            first--;
        }
        return all.subList(first, all.size());
    }

    /** Whether the first one begins at or below an offset. */
    boolean reachesBackTo(long offset) {
        return !all.isEmpty() && all.get(0).baseOffset() <= offset;
    }

    @Override
    public void close() {
        all.forEach(SegmentLease::close);
    }
}
