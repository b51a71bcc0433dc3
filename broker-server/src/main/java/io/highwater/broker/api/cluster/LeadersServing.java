package io.highwater.broker.api.cluster;

import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;

/** Tells which partitions of this broker accept records. */
@FunctionalInterface
public interface LeadersServing {
    /**
     * Whether this broker leads the partition and accepts records. An earlier topic of the same name does not count.
     * Never waits. Any thread.
     */
    boolean isServing(PartitionView partition);

    /**
     * Whether the partition should be on this broker, but its log could not be opened. Never waits. Any thread.
     */
    default boolean hasFailed(PartitionView partition) {
        return false;
    }

    /** True only if each partition of the topic that this broker leads {@link #isServing}. Faster than asking for each. */
    default boolean areAllServing(TopicView topic) {
        return false;
    }
}
