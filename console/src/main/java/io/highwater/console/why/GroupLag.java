package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.LogOutline;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.text.Phrases;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The lag of a group in each partition where it has committed, and whose leader has answered. Pure.
 *
 * @param byPartition as the metrics and the live view show it
 * @param withoutMarkers what is left of that without the markers at the end of each log
 * @param aborted how much of what is left is known to be aborted records and their markers
 * @param isComplete whether all leaders have answered
 * @param isIdle whether the partitions with lag have had no write for longer than clients take to commit
 */
record GroupLag(
        Map<PartitionName, Long> byPartition,
        Map<PartitionName, Long> withoutMarkers,
        long aborted,
        boolean isComplete,
        boolean isIdle) {
    /** One partition has the lag if it has this share of it, and so many records. */
    private static final double SKEWED_SHARE = 0.9;

    private static final long SKEWED_RECORDS = 20;

    /** Twice the default {@code auto.commit.interval.ms}. */
    private static final long IDLE_MS = 10_000;

    static GroupLag of(Evidence evidence, CoordinatedGroup group) {
        Map<PartitionName, Long> lags = new TreeMap<>();
        Map<PartitionName, Long> withoutMarkers = new TreeMap<>();
        long aborted = 0;
        boolean isIdle = true;
        for (CoordinatedGroup.Committed each : group.committed()) {
            PartitionName name = new PartitionName(each.topic(), each.partition());
            ReplicaState leader = evidence.leaders().get(name);
            if (leader != null) {
                long end = leader.highWatermark();
                long lag = leader.range().lagOf(each);
                LogOutline outline =
                        each.shareLag() == null ? evidence.outlines().get(name) : null;
                LogOutline.Tail tail = outline == null ? null : outline.tail();
                long lastMarkers = tail == null ? 0 : Math.min(lag, end - tail.markersFrom());
                lags.put(name, lag);
                withoutMarkers.put(name, lag - lastMarkers);
                isIdle &= lag == lastMarkers || (outline != null && outline.writtenAgoMs() >= IDLE_MS);
                aborted += tail == null ? 0 : Math.min(lag, end - tail.abortedFrom()) - lastMarkers;
            }
        }
        return new GroupLag(
                lags, withoutMarkers, aborted, lags.size() == group.committed().size(), isIdle);
    }

    long total() {
        return sum(byPartition);
    }

    /** Whether the group has read all records, although markers may follow them. */
    boolean hasReadAll() {
        return sum(withoutMarkers) == 0;
    }

    private static long sum(Map<PartitionName, Long> lags) {
        return lags.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Says where it is; empty without lag.
     *
     * @param mayWantMembers whether the group is too slow for its partitions, each of which only one member reads
     */
    Optional<Finding> finding(boolean mayWantMembers) {
        List<Map.Entry<PartitionName, Long>> behind = byPartition.entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .sorted(Map.Entry.<PartitionName, Long>comparingByValue().reversed())
                .toList();
        long records = sum(withoutMarkers);
        long markers = total() - records;
        if (records == 0) {
            return Optional.of(Finding.fact(
                            Cause.LAG,
                            "After its commits, the logs have only " + Sentences.count(markers, "transaction marker")
                                    + ". Markers count as lag, but no consumer gets them, so it has read everything."))
                    .filter(each -> markers > 0 && isComplete);
        }
        String places = "Its lag is in "
                + Phrases.list(behind.stream()
                        .map(each -> each.getKey() + " (" + Sentences.count(each.getValue(), "record") + ")")
                        .toList())
                + ".";
        long largest = Collections.max(withoutMarkers.values());
        boolean isSkewed = mayWantMembers && largest >= Math.max(SKEWED_RECORDS, SKEWED_SHARE * records);
        return Optional.of(Finding.fact(
                Cause.LAG,
                places
                        + (aborted == records && isComplete
                                ? " All of it is aborted, so consumers with read_committed get none."
                                : "")
                        + (largest == 1 && aborted == 0 && isComplete && isIdle
                                ? " Only the last record is left. A commit must name the offset after the last record that was processed."
                                : "")
                        + (isSkewed
                                ? " One partition has " + (behind.size() > 1 ? "almost " : "")
                                        + "all of it, so more members do not help. Records with the same key go to one partition."
                                : "")
                        + (markers > 0
                                ? " The lag includes " + Sentences.count(markers, "transaction marker")
                                        + " after the last record."
                                : "")));
    }
}
