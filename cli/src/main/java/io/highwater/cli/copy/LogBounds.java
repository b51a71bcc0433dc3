package io.highwater.cli.copy;

import org.apache.kafka.common.TopicIdPartition;

/** @param stable the end of what a reader of committed records gets */
record LogBounds(TopicIdPartition partition, long start, long stable, long highWatermark) {
    boolean isEmpty() {
        return start >= highWatermark;
    }

    boolean hasOpenTransaction() {
        return stable < highWatermark;
    }
}
