package io.highwater.coordination.group;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Leaves the offsets of deleted topics out of the list of all offsets of a group. The library removes them only if it has
 * loaded the group when the topic is deleted, and compares topic ids only for a request that names its topics.
 *
 * <p>Such offsets stay stored until they expire or are overwritten. A topic that this broker does not know may be newer
 * than its metadata, so its absence does not justify a deletion.
 */
public final class CurrentOffsets {
    private final Function<String, @Nullable Uuid> topicIds;

    /** @param topicIds by name; null if there is no such topic */
    CurrentOffsets(Function<String, @Nullable Uuid> topicIds) {
        this.topicIds = topicIds;
    }

    /**
     * The response to a request, which is the library's own if the request names its topics.
     *
     * @param stored the library's response to a request, always from the same state
     * @param latest by topic and partition, from the newest state; null if there is none
     */
    public OffsetFetchResponseGroup fetch(
            OffsetFetchRequestGroup request,
            Function<OffsetFetchRequestGroup, OffsetFetchResponseGroup> stored,
            BiFunction<String, Integer, @Nullable OffsetAndMetadata> latest) {
        OffsetFetchResponseGroup response = stored.apply(request);
        if (request.topics() != null) {
            return response;
        }
        List<OffsetFetchResponseTopics> current = new ArrayList<>();
        for (OffsetFetchResponseTopics topic : response.topics()) {
            Uuid id = topicIds.apply(topic.name());
            if (id != null) {
                if (!isLatestOf(id, topic, latest)) {
                    OffsetFetchRequestGroup named = request.duplicate().setTopics(List.of(byId(topic, id)));
                    retainSame(topic, stored.apply(named).topics().get(0));
                }
                if (!topic.partitions().isEmpty()) {
                    current.add(topic);
                }
            }
        }
        return response.setTopics(current);
    }

    /** The usual case, which needs no second response: each listed offset is the newest one of the topic with this id. */
    private static boolean isLatestOf(
            Uuid id,
            OffsetFetchResponseTopics listed,
            BiFunction<String, Integer, @Nullable OffsetAndMetadata> latest) {
        for (OffsetFetchResponsePartitions partition : listed.partitions()) {
            OffsetAndMetadata offset = latest.apply(listed.name(), partition.partitionIndex());
            if (offset == null || offset.committedOffset != partition.committedOffset() || !id.equals(offset.topicId)) {
                return false;
            }
        }
        return true;
    }

    private static OffsetFetchRequestTopics byId(OffsetFetchResponseTopics topic, Uuid id) {
        return new OffsetFetchRequestTopics()
                .setName(topic.name())
                .setTopicId(id)
                .setPartitionIndexes(topic.partitions().stream()
                        .map(OffsetFetchResponsePartitions::partitionIndex)
                        .toList());
    }

    /** Both have the same partitions in the same order. */
    private static void retainSame(OffsetFetchResponseTopics listed, OffsetFetchResponseTopics byId) {
        List<OffsetFetchResponsePartitions> same = new ArrayList<>();
        for (int i = 0; i < listed.partitions().size(); i++) {
            OffsetFetchResponsePartitions partition = listed.partitions().get(i);
            if (partition.committedOffset() == byId.partitions().get(i).committedOffset()) {
                same.add(partition);
            }
        }
        listed.setPartitions(same);
    }
}
