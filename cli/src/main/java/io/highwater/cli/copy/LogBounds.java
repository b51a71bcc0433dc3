package io.highwater.cli.copy;

import org.apache.kafka.common.TopicIdPartition;

/**
 * @param stable the end of what a reader of committed records gets
 * @param leaderEpoch of the leader that has named the end; -1 if it has not said
 */
record LogBounds(TopicIdPartition partition, long start, long stable, long highWatermark, int leaderEpoch) {
    boolean isEmpty() {
        return start >= highWatermark;
    }

    boolean hasOpenTransaction() {
        return stable < highWatermark;
    }
}
