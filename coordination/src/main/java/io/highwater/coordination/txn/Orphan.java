package io.highwater.coordination.txn;

import org.apache.kafka.common.TopicPartition;

/**
 * A transaction that is open in a partition, although its coordinator will send no marker for it.
 *
 * @param partition where it is open
 * @param producerId of its records
 * @param producerEpoch of its records
 * @param previousMarkerMs the time of this producer's last marker in the partition: 0 if there was none, or
 *     {@link #UNKNOWN}. Only this tells apart the transactions of the older protocol, which share an epoch
 */
public record Orphan(TopicPartition partition, long producerId, short producerEpoch, long previousMarkerMs) {
    /** In place of the time of a marker. */
    public static final long UNKNOWN = -1;
}
