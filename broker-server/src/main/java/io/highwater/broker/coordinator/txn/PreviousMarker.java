package io.highwater.broker.coordinator.txn;

import io.highwater.broker.partition.Partition;
import io.highwater.coordination.txn.Orphan;
import io.highwater.storage.producer.ActiveProducer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds a producer's last marker before its open transaction, by reading the log backwards. Waits for the disk. */
final class PreviousMarker {
    private static final long MAX_BYTES = 64 << 20;
    private static final int READ_BYTES = 64 << 10;

    private PreviousMarker() {}

    /** See {@link Orphan#previousMarkerMs}. Unknown if retention or compaction may have removed the marker. */
    static long timeMs(Partition partition, ActiveProducer open) {
        long logStart = partition.log().logStartOffset();
        long end = open.openTransactionFirstOffset();
        long readBytes = 0;
        for (long span = 16; end > logStart; span *= 2) {
            long start = Math.max(logStart, end - span);
            long foundMs = 0;
            for (long next = start; next < end; ) {
                MemoryRecords records = partition.reads().readToLoad(next, READ_BYTES);
                readBytes += Math.max(READ_BYTES, records.sizeInBytes());
                if (readBytes > MAX_BYTES) {
                    return Orphan.UNKNOWN;
                }
                for (RecordBatch batch : records.batches()) {
                    if (next >= end) {
                        break;
                    }
                    if (batch.isControlBatch() && batch.producerId() == open.producerId()) {
                        foundMs = batch.maxTimestamp();
                    } else if (batch.magic() < RecordBatch.MAGIC_VALUE_V2 || batch.baseOffset() > next) {
                        foundMs = Orphan.UNKNOWN;
                    }
                    next = batch.nextOffset();
                }
            }
            if (foundMs != 0) {
                return foundMs;
            }
            end = start;
        }
        return logStart == 0 ? 0 : Orphan.UNKNOWN;
    }
}
