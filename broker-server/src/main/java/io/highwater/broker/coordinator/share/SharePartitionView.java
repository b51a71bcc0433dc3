package io.highwater.broker.coordinator.share;

import io.highwater.coordination.delivery.OldestRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A share partition on its leader, at one moment.
 *
 * @param startOffset all below is finished
 * @param endOffset no record from here on was delivered
 * @param lag offsets from the log start to the high watermark that are not finished
 * @param isFull whether no new record is delivered until the oldest is finished
 * @param isAnyHeld whether a member holds a record
 * @param oldest null if no record is in flight
 */
public record SharePartitionView(
        String group,
        TopicPartition partition,
        long startOffset,
        long endOffset,
        long lag,
        boolean isFull,
        boolean isAnyHeld,
        @Nullable OldestRecord oldest) {}
