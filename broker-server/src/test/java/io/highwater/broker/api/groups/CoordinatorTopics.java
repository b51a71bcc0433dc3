package io.highwater.broker.api.groups;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.runtime.Coordinator;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/** Tells a coordinator of the topics in an image that a test has built. */
public final class CoordinatorTopics {
    private CoordinatorTopics() {}

    public static void publish(ClusterImage image, Coordinator<?> coordinator) {
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        for (TopicView topic : image.topics()) {
            delta.replay(new TopicRecord().setTopicId(topic.id()).setName(topic.name()));
            topic.partitions()
                    .forEach(partition -> delta.replay(new PartitionRecord()
                            .setTopicId(topic.id())
                            .setPartitionId(partition.index())
                            .setReplicas(partition.replicas())));
        }
        coordinator.onMetadataUpdate(delta, delta.apply(new MetadataProvenance(0, 0, 0, true)));
    }
}
