package io.highwater.tiering.rebuild;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/**
 * What the index lacks of one partition. Overlapping segments are all restored: as ever, the brokers choose among them by
 * their leader epochs. No I/O.
 *
 * @param restored in the order of their offsets, so that retention never meets a later one first
 * @param gaps offsets that no segment has, and no disk of the leader
 */
record RebuildPlan(List<RemoteLogSegmentMetadata> restored, List<Gap> gaps) {
    /** The offsets in [start, end). */
    record Gap(long start, long end) {}

    /**
     * @param stored the whole segments in the store
     * @param indexed what the index had before the store was listed
     * @param localStart the first offset on the leader's disk, from before the index was read
     */
    static RebuildPlan of(
            List<RemoteLogSegmentMetadata> stored,
            List<RemoteLogSegmentMetadata> indexed,
            long logStart,
            long localStart) {
        Map<Uuid, RemoteLogSegmentState> states = new HashMap<>();
        indexed.forEach(segment -> states.put(segment.remoteLogSegmentId().id(), segment.state()));
        EpochRanges readable = new EpochRanges();
        List<RemoteLogSegmentMetadata> inOrder = stored.stream()
                .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset))
                .toList();
        inOrder.stream()
                .filter(each ->
                        states.get(each.remoteLogSegmentId().id()) == RemoteLogSegmentState.COPY_SEGMENT_FINISHED)
                .forEach(readable::add);
        List<RemoteLogSegmentMetadata> restored = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        long covered = logStart;
        for (RemoteLogSegmentMetadata segment : inOrder) {
            RemoteLogSegmentState state =
                    states.get(segment.remoteLogSegmentId().id());
            // The leader copies anew what is on its disk. So only records below that count, if no finished copy has
            // them.
            boolean isLacking = (state == null || state == RemoteLogSegmentState.COPY_SEGMENT_STARTED)
                    && !readable.has(segment, localStart);
            if (isLacking) {
                restored.add(segment);
            }
            if (isLacking || state == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
                addGap(gaps, covered, Math.min(segment.startOffset(), localStart));
                covered = Math.max(covered, segment.endOffset() + 1);
            }
        }
        addGap(gaps, covered, localStart);
        return new RebuildPlan(restored, gaps);
    }

    private static void addGap(List<Gap> gaps, long start, long end) {
        if (start < end) {
            gaps.add(new Gap(start, end));
        }
    }
}
