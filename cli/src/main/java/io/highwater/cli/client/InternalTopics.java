package io.highwater.cli.client;

import io.highwater.controlplane.TieredIndex;
import org.apache.kafka.common.internals.Topic;

/** The topics that the cluster or a command creates and owns. */
public final class InternalTopics {
    /** What {@code copy} and {@code redrive} have written. */
    public static final String POSITIONS = "__highwater_positions";

    private InternalTopics() {}

    public static boolean contains(String topic) {
        return Topic.isInternal(topic)
                || topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                || topic.equals(TieredIndex.TOPIC)
                || topic.equals(POSITIONS);
    }
}
