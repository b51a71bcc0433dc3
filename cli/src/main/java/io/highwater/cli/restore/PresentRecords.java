package io.highwater.cli.restore;

import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.LaneWriter;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What the topic of a restore has already. The last batch of a partition shows who has written it.
 *
 * @param last of the partitions that have one
 */
record PresentRecords(List<LogBounds> logs, Map<TopicIdPartition, RecordBatch> last) {
    static final PresentRecords NONE = new PresentRecords(List.of(), Map.of());

    /** Ends a refusal. The choice that loses nothing comes first. */
    private static final String ALTERNATIVES =
            "Choose another name with --as. Or, if you need none of the records that the topic has now,"
                    + " stop its clients and delete it";

    /** Fails unless each partition is new, or ends with a batch of some restore. */
    static PresentRecords read(TopicPlan plan, Leaders leaders) throws IOException, InterruptedException {
        List<TopicIdPartition> partitions =
                ClusterAccess.partitionsOf(leaders.cluster().topic(plan.name()).await(1));
        if (partitions.size() > plan.partitions()) {
            throw new IOException(plan.name() + " has " + partitions.size() + " partitions, and " + plan.partitions()
                    + " in the backup. " + ALTERNATIVES);
        }
        PresentRecords present = new PresentRecords(
                leaders.cluster().bounds(partitions), new LaneWriter(leaders).lastBatches(partitions));
        for (LogBounds log : present.logs) {
            RecordBatch batch = present.last.get(log.partition());
            if (batch == null ? log.start() > 0 : !RestoreProducer.isRestore(batch.producerId())) {
                throw hasOthers(log, "");
            }
        }
        return present;
    }

    /** Whether an earlier run of this restore has kept the offsets. */
    boolean arePlaced(TopicPlan plan, StoredLogs stored) {
        return last.entrySet().stream()
                .anyMatch(each ->
                        each.getValue().producerId() == stored.producerIdOf(sourceOf(plan, each.getKey()), true));
    }

    /** Fails unless this restore has written the last batches, and nobody has deleted any record. */
    void checkOwn(TopicPlan plan, StoredLogs stored) throws IOException {
        for (LogBounds log : logs) {
            TopicPartition source = sourceOf(plan, log.partition());
            RecordBatch batch = last.get(log.partition());
            if (batch != null && batch.producerId() != stored.producerIdOf(source, plan.keepsOffsets())) {
                throw hasOthers(log, ". To go on with the restore that wrote them, repeat its backup id and options");
            } else if (log.start()
                    > (plan.keepsOffsets() ? stored.of(source).log().startOffset() : 0)) {
                throw hasOthers(log, "");
            }
        }
    }

    private static TopicPartition sourceOf(TopicPlan plan, TopicIdPartition target) {
        return new TopicPartition(plan.source().name(), target.partition());
    }

    private static IOException hasOthers(LogBounds log, String hint) {
        return new IOException("cannot restore into " + log.partition().topicPartition()
                + ": it has or had other records. " + ALTERNATIVES + hint);
    }
}
