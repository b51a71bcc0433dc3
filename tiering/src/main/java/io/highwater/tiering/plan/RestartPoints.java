package io.highwater.tiering.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/** Where a follower can go on whose next records its leader no longer has on disk. */
public final class RestartPoints {
    private RestartPoints() {}

    /**
     * The segments at whose end it can restart, the best first. It takes the first whose last record the leader has too.
     *
     * @param leaderLocalStart the store must have all records from there to the restart
     * @param skipsMost whether to fetch as little as possible; otherwise it gets all that the leader has on disk
     */
    public static List<RemoteLogSegmentMetadata> among(
            List<RemoteLogSegmentMetadata> segments, long leaderLocalStart, boolean skipsMost) {
        List<RemoteLogSegmentMetadata> reaching = segments.stream()
                .filter(segment -> RemoteLog.isReadable(segment) && segment.endOffset() + 1 >= leaderLocalStart)
                .sorted(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset))
                .toList();
        List<RemoteLogSegmentMetadata> points = new ArrayList<>();
        long end = leaderLocalStart;
        for (RemoteLogSegmentMetadata segment : reaching) {
            if (segment.startOffset() <= end) {
                points.add(segment);
                end = Math.max(end, segment.endOffset() + 1);
            }
        }
        Comparator<RemoteLogSegmentMetadata> byEnd = Comparator.comparingLong(RemoteLogSegmentMetadata::endOffset);
        points.sort(skipsMost ? byEnd.reversed() : byEnd);
        return points;
    }
}
