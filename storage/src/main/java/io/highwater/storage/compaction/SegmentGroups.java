package io.highwater.storage.compaction;

import io.highwater.storage.log.LogSettings;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Puts neighbouring segments together that fit into one, so that a log does not end up with very many small ones. */
final class SegmentGroups {
    private final LogSettings.Segments settings;
    private final List<List<SegmentLease>> groups = new ArrayList<>();
    private List<SegmentLease> last = new ArrayList<>();
    private long logBytes;
    private long offsetIndexBytes;
    private long timeIndexBytes;

    private SegmentGroups(LogSettings.Segments settings) {
        this.settings = settings;
    }

    /** @param endOffset behind the last of the segments (exclusive) */
    static List<List<SegmentLease>> of(List<SegmentLease> segments, long endOffset, LogSettings.Segments settings)
            throws IOException {
        SegmentGroups all = new SegmentGroups(settings);
        for (int i = 0; i < segments.size(); i++) {
            long end = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : endOffset;
            all.add(segments.get(i), end);
        }
        return all.groups;
    }

    private void add(SegmentLease segment, long endOffset) throws IOException {
        logBytes += segment.sizeBytes();
        offsetIndexBytes += segment.offsetIndexBytes();
        timeIndexBytes += segment.timeIndexBytes();
        if (last.isEmpty() || !fits(segment, endOffset)) {
            last = new ArrayList<>();
            groups.add(last);
            logBytes = segment.sizeBytes();
            offsetIndexBytes = segment.offsetIndexBytes();
            timeIndexBytes = segment.timeIndexBytes();
        }
        last.add(segment);
    }

    private boolean fits(SegmentLease segment, long endOffset) {
        return logBytes <= settings.bytes()
                && offsetIndexBytes <= settings.indexBytes()
                && timeIndexBytes <= settings.indexBytes()
                && (segment.isEmpty() || endOffset - 1 - last.get(0).baseOffset() <= Integer.MAX_VALUE);
    }
}
