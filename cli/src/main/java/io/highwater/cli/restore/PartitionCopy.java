package io.highwater.cli.restore;

import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LaneWriter;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.NewBatch;
import io.highwater.cli.transfer.Packer;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.Step;
import io.highwater.cli.transfer.TargetRules;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Writes those records of one log of a backup that its partition lacks. The backup does not change, so counting finds them. */
final class PartitionCopy {
    private final Lane lane;
    private final LaneWriter writer;
    private final Packer packer;
    private final int batchBytes;

    /** Reads the partition. */
    PartitionCopy(Lane lane, Leaders leaders, TopicPlan plan) throws IOException, InterruptedException {
        this.lane = lane;
        this.writer = new LaneWriter(leaders);
        writer.open(List.of(lane));
        this.batchBytes = plan.batchBytes();
        this.packer = new Packer(lane, 0, TargetRules.taking(plan.maxBatchBytes()), batchBytes);
    }

    /** Batches stay as they are, and the log ends where that of the backup does. */
    void writeWithOffsets(CommittedRecords records, CommittedRecords.PieceReader store, GroupMoves.Translation groups)
            throws IOException, InterruptedException {
        long start = records.log().startOffset();
        try (BufferSupplier buffers = BufferSupplier.create()) {
            records.forEachBatch(store, (batch, isWanted) -> {
                RecordBatch header = batch.header();
                if (header.nextOffset() <= packer.sequence()) {
                    return;
                }
                // With the gap behind it, so that each run makes the same batches.
                packer.skipTo(
                        header.magic() < RecordBatch.MAGIC_VALUE_V2 ? start : Math.max(start, header.baseOffset()));
                if (packer.closedBytes() >= batchBytes) {
                    write(packer.take());
                }
                if (!packer.addWhole(batch)) {
                    for (RawRecord record : batch.records(buffers)) {
                        if (isWanted.test(record)) {
                            packer.add(record);
                        }
                    }
                }
            });
        }
        packer.skipTo(records.log().endOffset());
        groups.keepUpTo(packer.sequence());
        finish();
    }

    /** The offsets begin at 0, and have no gaps. */
    void writeWithNewOffsets(
            CommittedRecords records, CommittedRecords.PieceReader store, GroupMoves.Translation groups)
            throws IOException, InterruptedException {
        records.forEach(store, record -> {
            groups.onRecord(record.offset(), packer.sequence());
            packer.add(record);
            if (packer.closedBytes() > 0) {
                write(packer.takeClosed());
            }
        });
        groups.onEnd(packer.sequence());
        finish();
    }

    /** A write that was held up on its way can arrive behind the last one. */
    private void finish() throws IOException, InterruptedException {
        write(packer.take());
        writer.confirm(List.of(lane));
    }

    private void write(List<NewBatch> batches) throws IOException, InterruptedException {
        writer.write(new Step(Map.of(lane, batches)));
    }
}
