package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.util.List;
import java.util.Objects;

/**
 * The segments that a log had at one moment, for a walk without the partition's lock. They stay readable if a
 * compaction or a repair replaces them, and then keep their files open until the walk ends. Only those of a closed or
 * failed log may refuse a lease.
 */
final class LeasedSegments implements AutoCloseable {
    private final List<Segment> segments;
    private final List<SegmentLease> leases;

    private LeasedSegments(List<Segment> segments) {
        this.segments = segments;
        this.leases =
                segments.stream().map(Segment::lease).filter(Objects::nonNull).toList();
    }

    /** See {@link SegmentList#from}. */
    static LeasedSegments from(LogState state, long offset) {
        while (true) {
            LeasedSegments leased = new LeasedSegments(state.segments.from(offset));
            if (leased.leases.size() == leased.segments.size() || state.whyUnusable() != null) {
                return leased;
            }
            leased.close(); // one has just left the log
        }
    }

    List<Segment> segments() {
        return segments;
    }

    @Override
    public void close() {
        leases.forEach(SegmentLease::close);
    }
}
