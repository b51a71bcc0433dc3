package io.highwater.coordination.txn;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;

/**
 * Writes the outcome of a transaction to the partitions that took its records. Implemented by the broker; called from
 * the coordinator's threads, returns at once.
 */
@FunctionalInterface
public interface TransactionMarkers {
    /**
     * Tries once to write a marker to each of its partitions, through their leaders.
     *
     * @return the error of each partition, as in an answer to WriteTxnMarkers; NONE also for a partition that does not
     *     exist any more. If it fails or leaves a partition out, the coordinator tries again
     */
    CompletionStage<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker);

    /**
     * The same, and all markers of the transaction get one timestamp where the partitions keep any. A restore up to a
     * time then takes the transaction in all partitions or in none.
     */
    default CompletionStage<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker, long decidedAtMs) {
        return write(marker);
    }
}
