package io.highwater.cli.transfer;

import org.apache.kafka.common.TopicIdPartition;

/**
 * Where a log begins and ends.
 *
 * @param stable the end of what a reader of committed records gets
 */
public record LogBounds(TopicIdPartition partition, long start, long stable, long highWatermark) {
    public boolean isEmpty() {
        return start >= highWatermark;
    }

    public boolean hasOpenTransaction() {
        return stable < highWatermark;
    }
}
