package io.highwater.cli.copy;

import io.highwater.cli.backup.BackupConsole;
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

    private final ClusterAccess from;
    private final ClusterAccess to;
    private final CopyRequest request;
    private final BackupConsole console;

    private long records;
    private long bytes;
    private long deleted;

    /** The clusters may be the same. */
    public TopicCopy(ClusterAccess from, ClusterAccess to, CopyRequest request) {
        this.from = from;
        this.to = to;
        this.request = request;
        this.console = to.retries().console();
    }

    /** Returns the exit code. */
    public int run(boolean isDryRun) throws IOException, InterruptedException {
        boolean isRangeLeft;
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
            CopyPlan plan = plan(source, stored == null || request.isAgain() ? null : CopyPosition.of(stored));
            CopyTarget checks = new CopyTarget(readers, writers, request, plan);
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
            CopySteps steps = new CopySteps(new BatchReader(readers), plan, targets, rules, request.repartitions());
            copy(plan, steps, new StepWriter(writers), positions, targets);
            isRangeLeft = plan.leavesOut(request.times());
        }
        print("Copied " + records + " records (" + Phrases.size(bytes) + ") from " + request.source() + " to "
                + request.target() + "."
                + (deleted == 0 ? "" : " " + deleted + " offsets were deleted before they could be copied."));
        if (isRangeLeft) {
            print("That was the rest of an earlier range. Run the command again for the range that it names now.");
        }
        return deleted == 0 && !isRangeLeft ? 0 : INCOMPLETE;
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
        List<LogBounds> bounds = from.bounds(partitions);
        long fromMs = request.times().fromMs();
        Map<TopicIdPartition, Long> atTime = fromMs < 0
                ? Map.of()
                : from.offsets(partitions, OffsetSpec.forTimestamp(fromMs), IsolationLevel.READ_COMMITTED);
        CopyPlan plan = CopyPlan.of(request, bounds, atTime, stored);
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
        for (LogBounds log : bounds) {
            TopicPartition name = log.partition().topicPartition();
            if (log.hasOpenTransaction() && log.stable() < request.endOffset()) {
                console.note(name + " is copied up to an open transaction at offset " + log.stable()
                        + ". When that has ended, the same command copies the rest.");
            }
            if (earlier == null
                    && offset != null
                    && offset >= 0
                    && (offset < log.start() || offset > log.highWatermark())) {
                console.note(name + " has no offset " + offset + ": it begins at " + log.start() + " and ends at "
                        + log.highWatermark() + ".");
            }
        }
        return plan;
    }

    private void copy(
            CopyPlan plan, CopySteps steps, StepWriter writer, PositionTopic positions, List<TopicIdPartition> targets)
            throws IOException, InterruptedException {
        CopyPosition earlier = plan.earlier();
        Intent interrupted = earlier == null ? null : earlier.intent();
        boolean isExact = interrupted != null;
        List<Long> firstLimits = earlier != null && isExact ? earlier.pending() : plan.ends();
        deleted = earlier != null && isExact ? earlier.deleted() : 0;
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
                List<Long> before = next;
                writer.write(
                        read.step(),
                        interrupted,
                        intent -> positions.put(
                                ENTRY,
                                new CopyPosition(plan.times(), targets.size(), before, read.ends(), intent, deleted, -1)
                                        .asEntry()));
                interrupted = null;
                next = read.ends();
                records += read.step().records();
                bytes += read.step().sizeBytes();
                deleted += read.deletedOffsets();
                console.progress(records + " records (" + Phrases.size(bytes) + ") copied, up to "
                        + plan.offsetsFrom(next) + " to go");
            }
            long targetEnd = CopyPosition.endOf(to.bounds(targets));
            positions.put(
                    ENTRY,
                    new CopyPosition(plan.times(), targets.size(), next, List.of(), null, 0, targetEnd).asEntry());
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
