package io.highwater.coordination.runtime;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;

/** Metadata and their last change; {@link #with} and {@link #without} give the next moment. */
public record FixedTopics(MetadataDelta delta, MetadataImage image) {
    public static FixedTopics none() {
        return new FixedTopics(deltaOn(MetadataImage.EMPTY), MetadataImage.EMPTY);
    }

    public FixedTopics with(Uuid id, String name, int partitions) {
        MetadataDelta next = deltaOn(image);
        if (image.topics().getTopic(id) == null) {
            next.replay(new TopicRecord().setTopicId(id).setName(name));
        }
        for (int partition = 0; partition < partitions; partition++) {
            next.replay(new PartitionRecord()
                    .setTopicId(id)
                    .setPartitionId(partition)
                    .setReplicas(List.of(1)));
        }
        return after(next);
    }

    public FixedTopics without(Uuid id) {
        MetadataDelta next = deltaOn(image);
        next.replay(new RemoveTopicRecord().setTopicId(id));
        return after(next);
    }

    public void publishTo(Coordinator<?> coordinator) {
        coordinator.onMetadataUpdate(delta, image);
    }

    private static MetadataDelta deltaOn(MetadataImage image) {
        return new MetadataDelta.Builder().setImage(image).build();
    }

    private FixedTopics after(MetadataDelta next) {
        return new FixedTopics(next, next.apply(new MetadataProvenance(image.offset() + 1, 0, 0, true)));
    }
}
