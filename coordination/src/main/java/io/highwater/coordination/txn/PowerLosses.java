package io.highwater.coordination.txn;

import org.apache.kafka.common.TopicPartition;

/** Tells which partitions may have lost acknowledged records in a power loss. Implemented by the broker. Any thread. */
@FunctionalInterface
public interface PowerLosses {
    /** A cluster that has had none. */
    PowerLosses NONE = partition -> 0;

    /** The partition may lack records that it acknowledged before this time. 0 if it lacks none; never in the future. */
    long lastMs(TopicPartition partition);
}
