package io.highwater.broker.interleaving.judge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;

/** How a client library applies the aborted transactions of one response to its batches. */
enum AbortFilter {
    /** A marker ends all listed transactions of its producer that have begun. */
    JAVA,
    /** A marker ends only one, so a duplicate hides the producer's next transaction. */
    LIBRDKAFKA;

    List<RecordBatch> visible(List<RecordBatch> batches, List<AbortedTransaction> aborted) {
        List<AbortedTransaction> left = new ArrayList<>(aborted);
        left.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        List<RecordBatch> visible = new ArrayList<>();
        for (RecordBatch batch : batches) {
            List<AbortedTransaction> begun = left.stream()
                    .filter(txn -> txn.producerId() == batch.producerId() && txn.firstOffset() <= batch.lastOffset())
                    .toList();
            if (begun.isEmpty() || !batch.isTransactional()) {
                visible.add(batch);
            } else if (isAbortMarker(batch)) {
                (this == JAVA ? begun : begun.subList(0, 1)).forEach(left::remove);
            }
        }
        return visible;
    }

    private static boolean isAbortMarker(RecordBatch batch) {
        return batch.isControlBatch()
                && batch.iterator().hasNext()
                && ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT;
    }
}
