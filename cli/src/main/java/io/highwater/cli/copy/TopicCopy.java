package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private boolean hasDoubtedGap;
    private long plannedAtMs;
    private long firstStepMs = Long.MAX_VALUE;

    /** After this time, compaction may have removed tombstones that an earlier run has not seen. */
    private long earlierRunLastsUntilMs = Long.MAX_VALUE;

    private long deleteRetentionMs;

    /** The clusters may be the same. */
    public TopicCopy(ClusterAccess from, ClusterAccess to, CopyRequest request) {
        this.from = from;
        this.to = to;
        this.request = request;
        this.console = to.retries().console();
    }

    /** Returns the exit code. */
    public int run(boolean isDryRun) throws IOException, InterruptedException {
        List<String> shortfalls;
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
            CopyChecks checks = new CopyChecks(request, readers, writers);
            if (target != null && positions != null) {
                checks.refuseWayBack(source, target, positions.writtenAtMs());
            }
            CopyPlan plan = plan(source, last);
            noteRange(plan);
            CopyTarget topic = new CopyTarget(readers, writers, request, plan);
            deleteRetentionMs = topic.sourceDeleteRetentionMs();
            StepWriter writer = new StepWriter(writers);
            CopyPosition earlier = plan.earlier();
            if (target != null && earlier != null) {
                checks.checkLogs(earlier, plan.partitions(), ClusterAccess.partitionsOf(target));
                earlierRunLastsUntilMs = earlier.readAtMs() + deleteRetentionMs;
                Place skipped = topic.isSourceCompacted() ? plan.firstSkipped() : null;
                if (skipped != null) { // the first record of a time may have been compacted away
                    onGap(skipped, checks);
                }
                if (!isDryRun) {
                    writer.skipWhenRepeating(checks.storedOfLastStep(earlier, ClusterAccess.partitionsOf(target)));
                }
            }
            TargetRules rules = target == null ? topic.create(source, isDryRun) : topic.check(source, target);
            if (isDryRun) {
                checks.checkRange(plan, plan);
                checks.shortfalls().forEach(console::note);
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
            CopyPlan first = plan;
            for (int round = 1; ; round++) {
                hasPassedGap = false;
                CopySteps steps = new CopySteps(new BatchReader(readers), plan, targets, rules, request.repartitions());
                CopyPosition reached = copy(plan, steps, writer, positions, targets, checks);
                checks.checkLogs(reached, plan.partitions(), List.of());
                if (!hasPassedGap || !request.reachesEnd()) {
                    break;
                }
                plan = plan(source, reached);
                earlierRunLastsUntilMs = Long.MAX_VALUE;
                if (plan.offsets() == 0) {
                    break;
                } else if (round == MAX_ROUNDS) {
                    checks.onShortfall(
                            source.name() + " is compacted faster than it is copied, so the target may lack keys."
                                    + " The same command adds them.");
                    break;
                }
            }
            checks.checkRange(first, plan);
            shortfalls = checks.shortfalls();
        }
        print("Copied " + records + " records (" + Phrases.size(bytes) + ") from " + request.source() + " to "
                + request.target() + "."
                + (deleted == 0 ? "" : " " + deleted + " offsets were deleted before they could be copied."));
        shortfalls.forEach(this::print);
        return deleted == 0 && shortfalls.isEmpty() ? 0 : INCOMPLETE;
    }

    /** Before the records behind a gap are written. A tombstone there matters only if earlier records were copied. */
    private void onGap(Place gap, CopyChecks checks) throws IOException {
        hasPassedGap = true;
        long nowMs = Clock.SYSTEM.wallMs();
        boolean isSinceEarlierRun = nowMs > earlierRunLastsUntilMs;
        if (!hasDoubtedGap && (isSinceEarlierRun || nowMs - deleteRetentionMs > firstStepMs)) {
            hasDoubtedGap = true;
            checks.onLateGap(gap, isSinceEarlierRun);
        }
    }

    /** The keys of its positions begin with this. */
    static String jobOf(ClusterAccess ofSource, TopicDescription source, TopicDescription target) {
        return "copy " + ofSource.id() + " " + source.topicId() + " " + target.topicId();
    }

    private PositionTopic positionsOf(
            Leaders leaders, TopicDescription source, TopicDescription target, boolean isAllowed) {
        return new PositionTopic(leaders, jobOf(from, source, target) + request.choice(), isAllowed);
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
            CopyPlan plan,
            CopySteps steps,
            StepWriter writer,
            PositionTopic positions,
            List<TopicIdPartition> targets,
            CopyChecks checks)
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
                    onGap(gap, checks);
                }
                firstStepMs = Math.min(firstStepMs, Clock.SYSTEM.wallMs());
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
                                                checks.targetEnds(targets),
                                                readAtMs)
                                        .asEntry()));
                if (interrupted == null) {
                    checks.onWritten(read.step());
                }
                interrupted = null;
                next = read.ends();
                records += read.step().records();
                bytes += read.step().sizeBytes();
                deleted += read.deletedOffsets();
                console.progress(records + " records (" + Phrases.size(bytes) + ") copied, up to "
                        + plan.offsetsFrom(next) + " to go");
            }
            LogMarks ends = checks.targetEnds(targets);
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
