package io.highwater.cli.copy;

import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What the earlier runs of a copy have left in its target.
 *
 * @param arePlaced whether the target has the offsets of its source
 * @param areOvertaken whether it is known by now that the target has records of others
 */
record EarlierRuns(Map<Route, Mark> marks, boolean arePlaced, boolean areOvertaken) {
    /** Of marks that are for the present target. */
    static EarlierRuns of(Map<Route, Mark> marks) {
        return new EarlierRuns(marks, marks.values().stream().anyMatch(mark -> mark.is(Mark.Flag.KEPT)), false);
    }

    /** For a target that is not new and has no marks. Its last batches may tell, or a position of 0.10. */
    static EarlierRuns withoutMarks(
            CopySession session, Sides sides, List<TopicIdPartition> sources, List<LogBounds> targets)
            throws IOException, InterruptedException {
        CopyRequest request = sides.request();
        TopicDescription source = Objects.requireNonNull(sides.source());
        TopicDescription target = Objects.requireNonNull(sides.target());
        if (session.writers.may(target.name(), AclOperation.READ)) {
            Set<Long> last = session.writer.lastBatches(ClusterAccess.partitionsOf(target)).values().stream()
                    .map(RecordBatch::producerId)
                    .collect(Collectors.toSet());
            if (sources.stream()
                    .anyMatch(each ->
                            last.contains(CopyNames.sharingProducer(source, target, request, each.partition())))) {
                throw unmarked(request, session.move);
            } else if (request.choice().isEmpty() && last.contains(CopyNames.placingProducer(source, target))) {
                return new EarlierRuns(Map.of(), true, false);
            }
        }
        OldPosition old = OldPosition.read(
                session.writers, OldPosition.jobOf(session.run.from, source, target) + request.choice());
        if (old != null) {
            return new EarlierRuns(
                    old.marks(sides, sources, targets, session.readers, session.writers),
                    false,
                    old.isOvertakenIn(targets));
        }
        boolean choosesStart = request.offset() != null || request.times().fromMs() != Long.MIN_VALUE;
        if (!choosesStart
                && !request.isForced()
                && PositionTopic.hasJob(
                        session.readers,
                        OldPosition.jobOf(session.run.to, /* source= */ target, /* target= */ source))) {
            throw new IOException(
                    source.name() + " has a copy of " + target.name()
                            + ", which would get its own records again. Choose the new ones with --from or --offset, or add --force");
        }
        return ignored(targets);
    }

    /** All records of the target count as those of others. */
    static EarlierRuns ignored(List<LogBounds> targets) {
        return new EarlierRuns(Map.of(), false, !targets.stream().allMatch(LogBounds::isEmpty));
    }

    static IOException unmarked(CopyRequest request, MoveState move) {
        return new IOException("an earlier run has copied records to " + request.target()
                + ", but nothing tells up to which offset, because its marks are gone or were never kept. "
                + CopyRun.alternatives(move));
    }

    boolean haveMoved() {
        return marks.values().stream().anyMatch(mark -> mark.is(Mark.Flag.MOVED));
    }

    boolean areOf(TopicDescription source) {
        return marks.values().stream().allMatch(mark -> mark.sourceId().equals(source.topicId()));
    }

    /** Where a partition of the source ended when it was last copied. */
    long endOf(int partition) {
        return marks.entrySet().stream()
                .filter(each -> each.getKey().source() == partition)
                .mapToLong(each -> each.getValue().points().getLast().offset())
                .max()
                .orElse(0);
    }

    /** The range of the last one. */
    TimeRange times() {
        return marks.values().stream()
                .map(Mark::times)
                .max(Comparator.comparingLong(TimeRange::untilMs))
                .orElse(TimeRange.ALL);
    }

    /** How many the target had then; 0 if there was no run. */
    int targetPartitions(int present) {
        return marks.values().stream().mapToInt(Mark::targetPartitions).max().orElse(arePlaced ? present : 0);
    }
}
