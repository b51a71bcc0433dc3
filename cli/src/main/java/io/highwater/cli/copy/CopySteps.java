package io.highwater.cli.copy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Reads the range of a copy, and turns it into steps. On the hot path. For one thread at a time. */
final class CopySteps {
    /** For the batches that are being filled at once, if keys choose their partitions. */
    private static final int MAX_OPEN_BYTES = 64 << 20;

    private final BatchReader reader;
    private final CopyPlan plan;
    private final List<TopicIdPartition> sources;
    private final List<TopicIdPartition> targets;
    private final TargetRules rules;
    private final boolean repartitions;

    /**
     * @param ends the offsets behind the step
     * @param deleted a sentence for each range that retention has deleted first
     * @param gap one place from which compaction has removed records; null if there is none
     */
    record Read(
            Step step,
            List<Long> ends,
            List<String> deleted,
            long deletedOffsets,
            @Nullable Place gap) {}

    CopySteps(
            BatchReader reader,
            CopyPlan plan,
            List<TopicIdPartition> targets,
            TargetRules rules,
            boolean repartitions) {
        this.reader = reader;
        this.plan = plan;
        this.sources = plan.partitions();
        this.targets = targets;
        this.rules = rules;
        this.repartitions = repartitions;
    }

    /** @param isExact whether the step must reach the limits; otherwise it ends after one fetch from each leader */
    Read read(List<Long> from, List<Long> limits, boolean isExact) throws IOException, InterruptedException {
        List<Long> next = new ArrayList<>(from);
        Map<Integer, List<SourceBatch>> fetched = new TreeMap<>();
        List<String> deleted = new ArrayList<>();
        long deletedOffsets = 0;
        Place gap = null;
        for (var open = open(next, limits); !open.isEmpty(); open = isExact ? open(next, limits) : Map.of()) {
            var chunks = reader.fetch(open, Step.MAX_BYTES, IsolationLevel.READ_COMMITTED);
            for (int index = 0; index < limits.size(); index++) {
                BatchReader.Chunk chunk = chunks.get(sources.get(index));
                if (chunk != null) {
                    long end = Math.min(chunk.next(), limits.get(index));
                    if (chunk.isDeleted()) {
                        deleted.add("Offsets " + next.get(index) + " to " + (end - 1) + " of "
                                + sources.get(index).topicPartition() + " were deleted before they could be copied.");
                        deletedOffsets += end - next.get(index);
                    }
                    gap = gap == null && chunk.firstGap() < end ? new Place(sources.get(index), chunk.firstGap()) : gap;
                    fetched.computeIfAbsent(index, unused -> new ArrayList<>())
                            .addAll(isExact ? detached(chunk.batches(), end) : chunk.batches());
                    next.set(index, end);
                }
            }
        }
        Map<TopicIdPartition, PartitionBatches> packed = new HashMap<>();
        for (var each : fetched.entrySet()) {
            int index = each.getKey();
            pack(sources.get(index).partition(), each.getValue(), from.get(index), next.get(index), packed);
        }
        return new Read(Step.of(packed), next, deleted, deletedOffsets, gap);
    }

    /** A repeated step can take a fetch for each partition, and a batch would keep its whole response in memory. */
    private static List<SourceBatch> detached(List<SourceBatch> batches, long end) {
        return batches.stream()
                .filter(each -> each.header().baseOffset() < end)
                .map(SourceBatch::detached)
                .toList();
    }

    private Map<TopicIdPartition, Long> open(List<Long> next, List<Long> limits) {
        Map<TopicIdPartition, Long> open = new LinkedHashMap<>();
        for (int index = 0; index < limits.size(); index++) {
            if (next.get(index) < limits.get(index)) {
                open.put(sources.get(index), next.get(index));
            }
        }
        return open;
    }

    private void pack(
            int partition,
            List<SourceBatch> batches,
            long from,
            long to,
            Map<TopicIdPartition, PartitionBatches> packed)
            throws IOException {
        PartitionBatches same = batchesFor(partition, packed);
        TimeRange times = plan.times();
        for (SourceBatch batch : batches) {
            RecordBatch header = batch.header();
            if (header.baseOffset() >= to || header.maxTimestamp() < times.fromMs()) {
                continue;
            }
            boolean isWhole = !repartitions && header.baseOffset() >= from && header.lastOffset() < to;
            // A header does not have the lowest timestamp.
            List<RawRecord> records = times.fromMs() == Long.MIN_VALUE ? null : reader.recordsOf(batch);
            boolean isInTime = header.maxTimestamp() <= times.untilMs()
                    && (records == null || records.stream().allMatch(each -> times.covers(each.timestamp())));
            if (isWhole && isInTime && same.addUnchanged(batch)) {
                continue;
            }
            for (RawRecord record : records == null ? reader.recordsOf(batch) : records) {
                if (record.offset() >= from && record.offset() < to && times.covers(record.timestamp())) {
                    ByteBuffer key = repartitions ? record.key() : null;
                    (key == null ? same : batchesFor(Utils.toPositive(Utils.murmur2(Utils.toArray(key))), packed))
                            .add(record);
                }
            }
        }
        if (!repartitions) {
            var unused = same.finish();
        }
    }

    private PartitionBatches batchesFor(int hash, Map<TopicIdPartition, PartitionBatches> packed) {
        return packed.computeIfAbsent(
                targets.get(hash % targets.size()),
                unused -> new PartitionBatches(rules, MAX_OPEN_BYTES / (repartitions ? targets.size() : 1)));
    }
}
