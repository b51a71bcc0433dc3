package io.highwater.cli.copy;

import io.highwater.cli.client.Shortfalls;
import io.highwater.cli.transfer.EpochMark;
import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.TargetRules;
import io.highwater.storage.log.MoveState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** Decides from the logs and the marks of its lanes where one partition of the source goes on. */
final class Resumption {
    /** For the batches that are being filled at once, if keys choose their partitions. */
    private static final int MAX_OPEN_BYTES = 64 << 20;

    final TopicIdPartition source;
    private final boolean keepsOffsets;
    private final List<Entry> entries = new ArrayList<>();
    private final Set<Lane> shortened = new HashSet<>();
    private EpochMark vouched = EpochMark.NONE;
    private Comparison.@Nullable Pair compared;

    private record Entry(
            Lane lane, MarkStore.Key key, @Nullable Mark mark) {}

    Resumption(TopicIdPartition source, boolean keepsOffsets) {
        this.source = source;
        this.keepsOffsets = keepsOffsets;
    }

    void add(Lane lane, MarkStore.Key key, @Nullable Mark mark) {
        entries.add(new Entry(lane, key, mark));
    }

    List<Lane> lanes() {
        return entries.stream().map(Entry::lane).toList();
    }

    /** This and all below need open lanes. */
    boolean hasBegun() {
        return keepsOffsets
                ? entries.getFirst().lane.stored() > 0
                : marks().findAny().isPresent();
    }

    boolean isFinished() {
        return entries.stream()
                .allMatch(each -> each.mark != null
                        && each.mark.is(Mark.Flag.FINISHED)
                        && each.mark.place().stored() == each.lane.stored());
    }

    /** All records below this offset are written. */
    long next() {
        return offsets().min().orElse(0);
    }

    /** Of the last batch that was read. */
    EpochMark epoch() {
        return marks().map(Mark::epoch)
                .max(Comparator.comparingLong(EpochMark::end))
                .orElse(EpochMark.NONE);
    }

    /**
     * Tells the job of records that either side has lost. A log with its source's offsets can be ahead of its mark. If no
     * epoch vouches for those records, they have to be compared.
     *
     * @param epochEnd where the {@link #epoch} ends now; null if the source does not say
     */
    void check(TopicJob job, @Nullable Long epochEnd, List<Comparison.Pair> unvouched) {
        for (Lane lane : lanes()) {
            String loss = lane.takeLoss();
            if (loss != null) {
                job.onDifference("the target's " + loss + " since they were copied");
                shortened.add(lane);
            }
        }
        long written = offsets().max().orElse(0);
        EpochMark epoch = epoch();
        long read = Math.min(epoch.end(), written);
        if (epochEnd != null && epochEnd < read) {
            job.onSourceLoss(source, epochEnd, read);
        } else if (epochEnd != null) {
            vouched = new EpochMark(epoch.epoch(), keepsOffsets ? Math.min(epochEnd, written) : read);
        }
        long from = epochEnd != null
                ? epochEnd
                : marks().mapToLong(mark -> mark.points().getFirst().offset())
                        .max()
                        .orElse(0);
        if (keepsOffsets && from < written) {
            compared = new Comparison.Pair(job, source, from, written);
            unvouched.add(compared);
        }
    }

    /**
     * @param goesOn false if the range is another one than that of the earlier runs
     * @param first the offset at which the plan begins
     */
    Flow flow(TopicJob job, boolean goesOn, long first, TargetRules rules, long nowMs, Shortfalls shortfalls) {
        boolean resumes = goesOn && hasBegun();
        List<Outlet> outlets = new ArrayList<>();
        for (Entry each : entries) {
            Mark.Point point = resumes ? pointOf(each) : null;
            long sequence = point == null || shortened.contains(each.lane) ? each.lane.stored() : point.sequence();
            if (point != null && point.offset() < first && sequence < each.lane.stored()) {
                throw job.stop("the target has records of " + source.topicPartition() + " from offset " + point.offset()
                        + " on, but its mark is lost, so nothing tells which");
            }
            outlets.add(new Outlet(
                    each.lane,
                    each.key,
                    new Mark.Point(Math.max(first, point == null ? 0 : point.offset()), sequence),
                    rules,
                    MAX_OPEN_BYTES / entries.size()));
        }
        // Without marks, nothing tells how old the records are. Records that the target has lost may be from any run.
        long firstMs = resumes ? marks().mapToLong(Mark::firstMs).min().orElse(0) : nowMs;
        boolean isShorter = entries.stream()
                .anyMatch(each -> each.mark == null
                        || each.lane.stored() < each.mark.place().stored());
        long sinceMs = !resumes
                ? Flow.Progress.UNREAD
                : isShorter ? firstMs : marks().mapToLong(Mark::sinceMs).min().orElse(0);
        boolean hasMissed = resumes && marks().anyMatch(mark -> mark.is(Mark.Flag.MISSED));
        boolean isDoubted = resumes && marks().anyMatch(mark -> mark.is(Mark.Flag.DOUBTED));
        if (hasMissed && job.move == MoveState.NONE) {
            shortfalls.add(
                    "Records of " + source.topicPartition() + " were deleted before an earlier run could copy them.");
        }
        if (isDoubted) {
            shortfalls.add(job.target.name() + " may keep keys that " + source.topicPartition()
                    + " has deleted, as an earlier run has said. A run with --force accepts that.");
        }
        EpochMark epoch = compared != null && compared.epoch.isKnown() ? compared.epoch : vouched;
        Flow flow =
                new Flow(job, source, outlets, new Flow.Progress(first, epoch, sinceMs, hasMissed, isDoubted), firstMs);
        if (resumes && next() < first && job.sides.sourceSettings() != null && job.sides.maySourceBeCompacted()) {
            flow.onGapAtStart(next());
        }
        return flow;
    }

    /** The mark of a lane that goes on with new offsets behind this end. */
    Mark withNewOffsets(TopicDescription target, long end) {
        Mark old = entries.getFirst().mark;
        Set<Mark.Flag> flags = new HashSet<>(old == null ? Set.of() : old.flags());
        flags.remove(Mark.Flag.KEPT);
        return new Mark(
                source.topicId(),
                target.topicId(),
                flags,
                target.partitions().size(),
                TimeRange.ALL,
                old == null ? 0 : old.firstMs(),
                old == null ? 0 : old.sinceMs(),
                epoch(),
                Lane.Place.behind(end),
                List.of(new Mark.Point(next(), 0)));
    }

    private LongStream offsets() {
        return entries.stream().map(this::pointOf).filter(Objects::nonNull).mapToLong(Mark.Point::offset);
    }

    private Mark.@Nullable Point pointOf(Entry entry) {
        long stored = entry.lane.stored();
        return keepsOffsets ? new Mark.Point(stored, stored) : entry.mark == null ? null : entry.mark.pointAt(stored);
    }

    private Stream<Mark> marks() {
        return entries.stream().map(Entry::mark).filter(Objects::nonNull);
    }
}
