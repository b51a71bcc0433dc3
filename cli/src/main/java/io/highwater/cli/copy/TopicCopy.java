package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** One run of {@code highwater copy}. A second thread reads the next step while this one writes. */
public final class TopicCopy {
    /** The exit code if all is done that can be, but some records need attention. */
    static final int INCOMPLETE = 3;

    private static final String ENTRY = "position";

    /** A compaction during a round removes records in favour of later ones, which the next round copies. */
    private static final int MAX_ROUNDS = 4;

    private final ClusterAccess from;
    private final ClusterAccess to;
    private final CopyRequest request;
    private final BackupConsole console;

    private long records;
    private long bytes;
    private long deleted;
    private boolean hasPassedGap;
    private long plannedAtMs;

    /** After this time, compaction may have removed tombstones that the target lacks. */
    private long tombstonesLastUntilMs = Long.MAX_VALUE;

    /** A sentence for each thing that was asked for and that the target lacks. They decide the exit code. */
    private final Set<String> shortfalls = new LinkedHashSet<>();

    /** The clusters may be the same. */
    public TopicCopy(ClusterAccess from, ClusterAccess to, CopyRequest request) {
        this.from = from;
        this.to = to;
        this.request = request;
        this.console = to.retries().console();
    }

    /** Returns the exit code. */
    public int run(boolean isDryRun) throws IOException, InterruptedException {
        try (Leaders readers = new Leaders(from);
                Leaders writers = new Leaders(to)) {
            from.topic(request.source()).checkRights("copy from", List.of(AclOperation.READ), readers.brokers);
            to.topic(request.target()).checkRights("copy into", List.of(AclOperation.WRITE), writers.brokers);
            TopicDescription source = from.existing(request.source());
            TopicDescription target = to.topic(request.target()).find().orElse(null);
            if (target != null
                    && target.topicId().equals(source.topicId())
                    && from.id().equals(to.id())) {
                throw new IOException(source.name() + " would be copied onto itself: name another topic or cluster");
            }
            Optional<String> refusal = PositionTopic.refusal(writers);
            refusal.ifPresent(cause -> console.note(
                    "Another run of this command will start over and copy all again, because " + cause + "."));
            PositionTopic positions = target == null ? null : positionsOf(writers, source, target, refusal.isEmpty());
            var stored = positions == null ? null : positions.read().get(ENTRY);
            CopyPosition last = positions == null || stored == null || request.isAgain()
                    ? null
                    : CopyPosition.of(stored, positions.writtenAtMs());
            if (target != null && stored == null) {
                refuseWayBack(readers, source, target);
            }
            CopyPlan plan = plan(source, last);
            noteRange(plan);
            CopyTarget checks = new CopyTarget(readers, writers, request, plan);
            StepWriter writer = new StepWriter(writers);
            CopyPosition earlier = plan.earlier();
            if (target != null && earlier != null) {
                EarlierRun run = new EarlierRun(earlier, readers, writers);
                run.checkLogs(plan.partitions(), ClusterAccess.partitionsOf(target));
                writer.skipWhenRepeating(
                        isDryRun ? Map.of() : run.storedOfLastStep(ClusterAccess.partitionsOf(target)));
                tombstonesLastUntilMs = earlier.readAtMs() + checks.sourceDeleteRetentionMs();
            }
            TargetRules rules = target == null ? checks.create(source, isDryRun) : checks.check(source, target);
            if (isDryRun) {
                print("Would copy up to " + plan.offsets() + " records from " + request.source() + " to "
                        + request.target() + ".");
                return 0;
            }
            if (target == null || positions == null) {
                target = to.topic(request.target()).await(source.partitions().size());
                positions = positionsOf(writers, source, target, refusal.isEmpty());
                var unused = positions.read();
            }
            List<TopicIdPartition> targets = ClusterAccess.partitionsOf(target);
            for (int round = 1; ; round++) {
                hasPassedGap = false;
                CopySteps steps = new CopySteps(new BatchReader(readers), plan, targets, rules, request.repartitions());
                CopyPosition reached = copy(plan, steps, writer, positions, targets);
                new EarlierRun(reached, readers, writers).checkLogs(plan.partitions(), targets);
                CopyPlan further = hasPassedGap && request.reachesEnd() ? plan(source, reached) : null;
                if (further == null || further.offsets() == 0) {
                    noteShortfalls(further == null ? plan : further);
                    break;
                } else if (round == MAX_ROUNDS) {
                    shortfalls.add(
                            source.name() + " is compacted faster than it is copied, so the target may lack keys."
                                    + " The same command adds them.");
                    break;
                }
                plan = further;
                tombstonesLastUntilMs = Long.MAX_VALUE;
            }
        }
        print("Copied " + records + " records (" + Phrases.size(bytes) + ") from " + request.source() + " to "
                + request.target() + "."
                + (deleted == 0 ? "" : " " + deleted + " offsets were deleted before they could be copied."));
        shortfalls.forEach(this::print);
        return deleted == 0 && shortfalls.isEmpty() ? 0 : INCOMPLETE;
    }

    private void noteShortfalls(CopyPlan last) {
        if (last.leavesOut(request.times())) {
            shortfalls.add(
                    "That was the rest of an earlier range. Run the command again for the range that it names now.");
        }
        for (LogBounds log : last.bounds()) {
            if (log.hasOpenTransaction() && log.stable() < request.endOffset()) {
                shortfalls.add(log.partition().topicPartition() + " is copied up to an open transaction at offset "
                        + log.stable() + ". When that has ended, the same command copies the rest.");
            }
        }
    }

    private void refuseWayBack(Leaders readers, TopicDescription source, TopicDescription target)
            throws IOException, InterruptedException {
        String there = "copy " + to.id() + " " + target.topicId() + " " + source.topicId();
        if (request.choice().isEmpty()
                && !request.isForced()
                && !new PositionTopic(readers, there, PositionTopic.isReadable(readers))
                        .read()
                        .isEmpty()) {
            throw new IOException(
                    source.name() + " is a copy of " + target.name() + ", which would get its own records again."
                            + " Choose the new ones with --from or --offset, or add --force");
        }
    }

    /** Before the records behind a gap are written. */
    private void onGap(Place gap) throws IOException {
        hasPassedGap = true;
        if (Clock.SYSTEM.wallMs() > tombstonesLastUntilMs) {
            String doubt =
                    "compaction has removed records of " + gap.partition().topicPartition() + " from offset "
                            + gap.offset()
                            + " on, and the earlier run was more than delete.retention.ms ago. If they were tombstones, "
                            + request.target() + " keeps deleted keys";
            if (!request.isForced()) {
                throw new IOException(doubt + ". Copy into a new topic, or add --force");
            }
            shortfalls.add("The target may differ: " + doubt + ".");
            tombstonesLastUntilMs = Long.MAX_VALUE;
        }
    }

    private PositionTopic positionsOf(
            Leaders leaders, TopicDescription source, TopicDescription target, boolean isAllowed) {
        return new PositionTopic(
                leaders,
                "copy " + from.id() + " " + source.topicId() + " " + target.topicId() + request.choice(),
                isAllowed);
    }

    private CopyPlan plan(TopicDescription source, @Nullable CopyPosition stored)
            throws IOException, InterruptedException {
        List<TopicIdPartition> partitions = ClusterAccess.partitionsOf(source);
        Integer chosen = request.partition();
        if (chosen != null && chosen >= partitions.size()) {
            throw new IOException("the topic " + source.name() + " has no partition " + chosen + ": its last is "
                    + (partitions.size() - 1));
        }
        partitions = chosen == null ? partitions : List.of(partitions.get(chosen));
        plannedAtMs = Clock.SYSTEM.wallMs();
        List<LogBounds> bounds = from.settledBounds(partitions);
        long fromMs = request.times().fromMs();
        Map<TopicIdPartition, Long> atTime = fromMs < 0
                ? Map.of()
                : from.offsets(partitions, OffsetSpec.forTimestamp(fromMs), IsolationLevel.READ_COMMITTED);
        return CopyPlan.of(request, bounds, atTime, stored);
    }

    private void noteRange(CopyPlan plan) {
        CopyPosition earlier = plan.earlier();
        if (earlier != null) {
            console.note((earlier.isFinished()
                            ? "An earlier run has made this copy, so only newer records follow"
                            : "Going on where an earlier run was interrupted")
                    + "; --again copies the whole range once more.");
        }
        if (plan.times().untilMs() != request.times().untilMs()) {
            console.note(
                    "The range ends at " + Instant.ofEpochMilli(plan.times().untilMs()) + ", as in that run.");
        }
        Long offset = request.offset();
        for (LogBounds log : plan.bounds()) {
            TopicPartition name = log.partition().topicPartition();
            if (earlier == null
                    && offset != null
                    && offset >= 0
                    && (offset < log.start() || offset > log.highWatermark())) {
                console.note(name + " has no offset " + offset + ": it begins at " + log.start() + " and ends at "
                        + log.highWatermark() + ".");
            }
        }
    }

    /** Returns the position that it has stored last. */
    private CopyPosition copy(
            CopyPlan plan, CopySteps steps, StepWriter writer, PositionTopic positions, List<TopicIdPartition> targets)
            throws IOException, InterruptedException {
        CopyPosition earlier = plan.earlier();
        Intent interrupted = earlier == null ? null : earlier.intent();
        boolean isExact = interrupted != null;
        List<Long> firstLimits = earlier != null && isExact ? earlier.pending() : plan.ends();
        deleted += earlier != null && isExact ? earlier.deleted() : 0;
        long readAtMs = earlier == null ? plannedAtMs : earlier.readAtMs();
        ExecutorService reading = ThreadPool.single("highwater-copy", ThreadPool.LIMITED_BY_CALLER);
        try {
            List<Long> next = plan.first();
            Future<CopySteps.Read> ahead = reading.submit(() -> steps.read(plan.first(), firstLimits, isExact));
            while (ahead != null) {
                CopySteps.Read read = ahead.get();
                ahead = plan.offsetsFrom(read.ends()) == 0
                        ? null
                        : reading.submit(() -> steps.read(read.ends(), plan.ends(), false));
                read.deleted().forEach(console::note);
                Place gap = read.gap();
                if (gap != null) {
                    onGap(gap);
                }
                List<Long> before = next;
                writer.write(
                        read.step(),
                        interrupted,
                        intent -> positions.put(
                                ENTRY,
                                new CopyPosition(
                                                plan.times(),
                                                targets.size(),
                                                before,
                                                read.ends(),
                                                intent,
                                                deleted,
                                                -1,
                                                LogMarks.at(read.ends(), plan.bounds()),
                                                to.ends(targets),
                                                readAtMs)
                                        .asEntry()));
                interrupted = null;
                next = read.ends();
                records += read.step().records();
                bytes += read.step().sizeBytes();
                deleted += read.deletedOffsets();
                console.progress(records + " records (" + Phrases.size(bytes) + ") copied, up to "
                        + plan.offsetsFrom(next) + " to go");
            }
            LogMarks ends = to.ends(targets);
            long targetEnd = ends.offsets().stream().mapToLong(Long::longValue).sum();
            CopyPosition reached = new CopyPosition(
                    plan.times(),
                    targets.size(),
                    next,
                    List.of(),
                    null,
                    0,
                    targetEnd,
                    LogMarks.at(next, plan.bounds()),
                    ends,
                    plannedAtMs);
            positions.put(ENTRY, reached.asEntry());
            return reached;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("cannot read " + request.source(), e);
        } finally {
            reading.shutdownNow();
            // The thread uses connections that are closed next.
            var unused = reading.awaitTermination(from.connection().timeoutMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void print(String line) {
        console.result(line, List.of(line));
    }
}
