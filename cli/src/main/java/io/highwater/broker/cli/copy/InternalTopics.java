package io.highwater.broker.cli.copy;

import io.highwater.controlplane.TieredIndex;
import org.apache.kafka.common.internals.Topic;

/** The topics that the cluster or a command creates and owns. */
public final class InternalTopics {
    private InternalTopics() {}

    public static boolean contains(String topic) {
        return Topic.isInternal(topic)
                || topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                || topic.equals(TieredIndex.TOPIC)
                || topic.equals(PositionTopic.NAME);
    }
}
