package io.highwater.storage.producer;

import java.util.Iterator;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The control record with which a coordinator ends a transaction.
 *
 * @param producerId producer of the transaction
 * @param producerEpoch epoch of the marker; with transaction version 2 one above that of the data
 * @param coordinatorEpoch epoch of the coordinator that wrote it
 * @param abort whether the transaction was aborted
 * @param offset of the marker
 * @param timestampMs of the marker
 */
public record TransactionMarker(
        long producerId, short producerEpoch, int coordinatorEpoch, boolean abort, long offset, long timestampMs) {

    /**
     * Reads a control batch.
     *
     * @return null if compaction has removed the record
     * @throws InvalidRecordException if it is not a transaction marker
     */
    public static @Nullable TransactionMarker of(RecordBatch controlBatch) {
        try {
            return read(controlBatch);
        } catch (RuntimeException e) {
            // Kafka's readers pass on the exceptions of the buffer.
            throw new InvalidRecordException(
                    "the control batch at offset " + controlBatch.baseOffset() + " is no transaction marker: " + e, e);
        }
    }

    private static @Nullable TransactionMarker read(RecordBatch controlBatch) {
        // No broker compresses a marker. Kafka's reader would allocate as many records as the header declares.
        if (controlBatch.isCompressed()) {
            throw new InvalidRecordException("it is compressed");
        }
        Iterator<Record> records = controlBatch.iterator();
        if (!records.hasNext()) {
            return null;
        }
        Record record = records.next();
        EndTransactionMarker marker = EndTransactionMarker.deserialize(record);
        return new TransactionMarker(
                controlBatch.producerId(),
                controlBatch.producerEpoch(),
                marker.coordinatorEpoch(),
                marker.controlType() == ControlRecordType.ABORT,
                controlBatch.baseOffset(),
                record.timestamp());
    }

    /** Whether the batch is the marker of an aborted transaction. */
    public static boolean isAbort(RecordBatch batch) {
        TransactionMarker marker = batch.isControlBatch() && batch.hasProducerId() ? of(batch) : null;
        return marker != null && marker.abort;
    }
}
