package io.highwater.coordination.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap of a coordinator from the records that it loads and writes: the newest one of each key counts. So
 * the sum is up to date with each write, and the same after a restart. Any thread.
 */
final class StateLedger {
    private final Map<Integer, PartitionLedger> partitions = new ConcurrentHashMap<>();

    /** Each load has a ledger of its own, so that one of an earlier term changes nothing. */
    PartitionLedger onLoadStarted(int partition, RecordWeight.Scale scale) {
        PartitionLedger fresh = new PartitionLedger(scale);
        partitions.put(partition, fresh);
        return fresh;
    }

    void onLoadFailed(int partition, PartitionLedger ledger) {
        partitions.remove(partition, ledger);
    }

    void onUnloaded(int partition) {
        partitions.remove(partition);
    }

    void onWritten(int partition, MemoryRecords records) {
        PartitionLedger ledger = partitions.get(partition);
        if (ledger != null) {
            for (RecordBatch batch : records.batches()) {
                for (Record record : batch) {
                    ledger.onRecord(batch, record);
                }
            }
        }
    }

    long bytes() {
        long bytes = 0;
        for (PartitionLedger ledger : partitions.values()) {
            bytes += ledger.bytes();
        }
        return bytes;
    }

    /** Null unless the partition is loaded. */
    @Nullable
    StateAccount account(int partition, String id) {
        PartitionLedger ledger = partitions.get(partition);
        return ledger == null || !ledger.isLoaded() ? null : ledger.account(id);
    }
}
