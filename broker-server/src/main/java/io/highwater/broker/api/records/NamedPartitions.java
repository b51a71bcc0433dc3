package io.highwater.broker.api.records;

import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;

/** The partitions that a request names, for {@link AwaitingMoves}. */
final class NamedPartitions {
    private NamedPartitions() {}

    static Stream<TopicIdPartition> ofProduce(ProduceRequestData body) {
        return body.topicData().stream()
                .flatMap(topic -> topic.partitionData().stream()
                        .map(each -> new TopicIdPartition(topic.topicId(), each.index(), topic.name())));
    }

    static Stream<TopicIdPartition> ofListOffsets(ListOffsetsRequestData body) {
        return body.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(each -> byName(topic.name(), each.partitionIndex())));
    }

    static Stream<TopicIdPartition> ofOffsetForLeaderEpoch(OffsetForLeaderEpochRequestData body) {
        return body.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(each -> byName(topic.topic(), each.partition())));
    }

    static Stream<TopicIdPartition> ofDeleteRecords(DeleteRecordsRequestData body) {
        return body.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(each -> byName(topic.name(), each.partitionIndex())));
    }

    static Stream<TopicIdPartition> ofDescribeProducers(DescribeProducersRequestData body) {
        return body.topics().stream()
                .flatMap(topic -> topic.partitionIndexes().stream().map(index -> byName(topic.name(), index)));
    }

    private static TopicIdPartition byName(String topic, int index) {
        return new TopicIdPartition(Uuid.ZERO_UUID, index, topic);
    }
}
