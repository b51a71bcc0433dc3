package io.highwater.cli.copy;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Decides from the logs of both sides whether a copy may go on, and what its target lacks in the end. With {@code --force},
 * what would stop a run only counts as a shortfall. For one thread.
 */
final class CopyChecks {
    private final CopyRequest request;
    private final Leaders readers;
    private final Leaders writers;
    private final Set<String> shortfalls = new LinkedHashSet<>();

    /** The last ends of the target, and the records that it has acknowledged since. */
    private LogMarks targetEnds = LogMarks.NONE;

    private final Map<TopicIdPartition, Long> written = new HashMap<>();

    CopyChecks(CopyRequest request, Leaders readers, Leaders writers) {
        this.request = request;
        this.readers = readers;
        this.writers = writers;
    }

    /** A sentence for each thing that was asked for, and that the target may lack. */
    List<String> shortfalls() {
        return List.copyOf(shortfalls);
    }

    void onShortfall(String sentence) {
        shortfalls.add(sentence);
    }

    /** @param lastRunMs when this copy has last written; 0 if it has not */
    void refuseWayBack(TopicDescription source, TopicDescription target, long lastRunMs)
            throws IOException, InterruptedException {
        boolean choosesStart = request.offset() != null || request.times().fromMs() != Long.MIN_VALUE;
        String there = TopicCopy.jobOf(writers.cluster, /* source= */ target, /* target= */ source);
        if (!choosesStart && !request.isForced() && PositionTopic.lastWriteMs(readers, there) > lastRunMs) {
            throw new IOException(
                    source.name() + " has a copy of " + target.name() + ", which would get its own records again."
                            + " Choose the new ones with --from or --offset, or add --force");
        }
    }

    /** Either side may have lost records since a position, as by a power loss or an unclean election. */
    void checkLogs(CopyPosition position, List<TopicIdPartition> sources, List<TopicIdPartition> targets)
            throws IOException, InterruptedException {
        onLoss("source", position.source().lossIn(sources, each -> true, readers));
        onLoss("target", position.target().lossIn(targets, this::isWrittenTo, writers));
    }

    /** The target has acknowledged all records of a step, none of which it had at the last {@link #targetEnds}. */
    void onWritten(Step step) {
        step.batches()
                .forEach((partition, batches) ->
                        batches.forEach(batch -> written.merge(partition, (long) batch.count(), Long::sum)));
    }

    /** Also checks that the target still has what it had at the last call, and what it has acknowledged since. */
    LogMarks targetEnds(List<TopicIdPartition> targets) throws IOException, InterruptedException {
        LogMarks before = targetEnds;
        targetEnds = writers.cluster.ends(targets);
        if (!targetEnds.epochs().equals(before.epochs())) {
            onLoss("target", before.lossIn(targets, this::isWrittenTo, writers));
        }
        for (int index = 0; index < before.offsets().size(); index++) {
            TopicIdPartition partition = targets.get(index);
            long end = targetEnds.offsets().get(index);
            long least = before.offsets().get(index) + written.getOrDefault(partition, 0L);
            if (end < least && isWrittenTo(partition)) {
                onLoss("target", Optional.of(LogMarks.loss(partition, end, least)));
            }
        }
        written.clear();
        return targetEnds;
    }

    /** Compaction has removed records that are older than this copy's last look plus {@code delete.retention.ms}. */
    void onLateGap(Place gap, boolean isSinceEarlierRun) throws IOException {
        String doubt =
                "compaction has removed records of " + gap.partition().topicPartition() + " from offset " + gap.offset()
                        + " on, and " + (isSinceEarlierRun ? "the earlier run was" : "this run has begun")
                        + " more than delete.retention.ms ago. If they were tombstones, " + request.target()
                        + " keeps deleted keys";
        if (isSinceEarlierRun && !request.isForced()) {
            throw new IOException(
                    doubt + ". Copy into a new topic, or add --force. Then copy more often, or raise that setting");
        }
        shortfalls.add("The target may differ: " + doubt + ".");
    }

    /** Transactions that have begun after the first plan hold back nothing that was asked for. */
    void checkRange(CopyPlan first, CopyPlan last) {
        if (first.leavesOut(request.times())) {
            shortfalls.add(
                    "That was the rest of an earlier range. Run the command again for the range that it names now.");
        }
        for (int index = 0; index < first.bounds().size(); index++) {
            LogBounds log = last.bounds().get(index);
            if (log.stable() < Math.min(first.bounds().get(index).highWatermark(), request.endOffset())) {
                shortfalls.add(log.partition().topicPartition() + " is copied up to an open transaction at offset "
                        + log.stable() + ". When that has ended, the same command copies the rest.");
            }
        }
    }

    /** How many records of an interrupted step each partition has. Without the right to read them, none is known. */
    Map<TopicIdPartition, Long> storedOfLastStep(CopyPosition position, List<TopicIdPartition> targets)
            throws IOException, InterruptedException {
        Intent intent = position.intent();
        if (intent == null) {
            return Map.of();
        }
        List<Long> before = position.target().offsets();
        String topic = targets.getFirst().topic();
        if (before.isEmpty()
                || !writers.cluster
                        .topic(topic)
                        .missingRights(List.of(AclOperation.READ), writers.brokers)
                        .isEmpty()) {
            writers.cluster
                    .retries()
                    .console()
                    .note("If the leaders of " + topic + " have forgotten the interrupted run, its"
                            + " last step is written twice, because this run cannot look for it there.");
            return Map.of();
        }
        BatchReader reader = new BatchReader(writers);
        List<Long> ends = writers.cluster.ends(targets).offsets();
        Map<TopicIdPartition, Long> stored = new HashMap<>();
        for (int index = 0; index < before.size(); index++) {
            TopicIdPartition partition = targets.get(index);
            for (long next = before.get(index); next < ends.get(index); ) {
                BatchReader.Chunk chunk =
                        reader.fetch(partition, next, Step.MAX_BYTES, IsolationLevel.READ_UNCOMMITTED);
                chunk.batches().stream()
                        .map(SourceBatch::header)
                        .filter(batch -> batch.producerId() == intent.producerId())
                        .forEach(batch -> stored.merge(partition, batch.nextOffset() - batch.baseOffset(), Long::sum));
                next = chunk.next();
            }
        }
        return Map.copyOf(stored);
    }

    private boolean isWrittenTo(TopicIdPartition target) {
        Integer only = request.partition();
        return only == null || request.repartitions() || target.partition() == only;
    }

    private void onLoss(String side, Optional<String> loss) throws IOException {
        if (loss.isPresent()) {
            String fact = side + "'s " + loss.get() + " since they were copied";
            if (!request.isForced()) {
                throw new IOException("the " + fact
                        + ". Copy into a new topic; --again copies the whole range once more into this one");
            }
            shortfalls.add("The " + fact + ".");
        }
    }
}
