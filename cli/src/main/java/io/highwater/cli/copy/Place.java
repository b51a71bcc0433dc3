package io.highwater.cli.copy;

import java.util.Comparator;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** Where a record is. Places sort by partition, and then by offset. */
record Place(TopicIdPartition partition, long offset) implements Comparable<Place> {
    private static final Comparator<Place> ORDER = Comparator.comparing(Place::topic)
            .thenComparing(place -> place.partition.topicId())
            .thenComparingInt(place -> place.partition.partition())
            .thenComparingLong(Place::offset);

    String topic() {
        return partition.topic();
    }

    /** Known only by the id of its topic. */
    Place withoutName() {
        return new Place(new TopicIdPartition(partition.topicId(), partition.partition(), ""), offset);
    }

    /** The same place in another topic of this name. */
    Place inTopic(Uuid topicId) {
        return new Place(new TopicIdPartition(topicId, partition.topicPartition()), offset);
    }

    @Override
    public int compareTo(Place other) {
        return ORDER.compare(this, other);
    }
}
