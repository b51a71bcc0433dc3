package io.highwater.benchmark.costs;

import static io.highwater.benchmark.costs.CostClient.numbered;

import io.highwater.benchmark.costs.CostClient.Topic;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The requests that several rows send. Each names all partitions of its topics. */
final class CostRequests {
    static final int TIMEOUT_MS = 60_000;

    /** The timestamp of all records that name no other. */
    static final long START_MS = System.currentTimeMillis();

    private CostRequests() {}

    /** Their keys are numbers, and their values compress to about a half. */
    static SimpleRecord[] records(int firstKey, int count, int valueBytes) {
        return records(firstKey, count, valueBytes, START_MS);
    }

    static SimpleRecord[] records(int firstKey, int count, int valueBytes, long timestampMs) {
        Random random = new Random(firstKey);
        return numbered(count, index -> {
                    byte[] half = new byte[valueBytes / 2];
                    random.nextBytes(half);
                    return new SimpleRecord(
                            timestampMs, Utils.utf8("key-" + (firstKey + index)), Arrays.copyOf(half, valueBytes));
                })
                .toArray(SimpleRecord[]::new);
    }

    static ProduceRequestData produce(List<Topic> topics, MemoryRecords batch) {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        topics.forEach(topic -> request.topicData()
                .add(new TopicProduceData()
                        .setTopicId(topic.id())
                        .setPartitionData(topic.each(index ->
                                new PartitionProduceData().setIndex(index).setRecords(batch)))));
        return request;
    }

    static FetchRequestData fetch(List<Topic> topics, int partitionBytes) {
        return new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(TIMEOUT_MS)
                .setTopics(map(
                        topics,
                        topic -> new FetchTopic()
                                .setTopicId(topic.id())
                                .setPartitions(topic.each(index -> new FetchPartition()
                                        .setPartition(index)
                                        .setPartitionMaxBytes(partitionBytes)))));
    }

    static ListOffsetsRequestData listOffsets(List<Topic> topics, long timestampMs) {
        return new ListOffsetsRequestData()
                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(map(
                        topics,
                        topic -> new ListOffsetsTopic()
                                .setName(topic.name())
                                .setPartitions(topic.each(index -> new ListOffsetsPartition()
                                        .setPartitionIndex(index)
                                        .setTimestamp(timestampMs)))));
    }

    static OffsetCommitRequestData commit(String group, List<Topic> topics) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(map(
                        topics,
                        topic -> new OffsetCommitRequestTopic()
                                .setTopicId(topic.id())
                                .setPartitions(topic.each(index -> new OffsetCommitRequestPartition()
                                        .setPartitionIndex(index)
                                        .setCommittedOffset(1)))));
    }

    /** For all offsets of these groups. */
    static OffsetFetchRequestData offsetsOf(List<String> groups) {
        return new OffsetFetchRequestData()
                .setGroups(map(
                        groups,
                        group -> new OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
    }

    static InitProducerIdRequestData initProducerId(@Nullable String transactionalId) {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(TIMEOUT_MS);
    }

    static <T> Map<TopicPartition, T> byPartition(Topic topic, T value) {
        return topic.each(index -> new TopicPartition(topic.name(), index)).stream()
                .collect(Collectors.toMap(partition -> partition, partition -> value));
    }

    static <F, T> List<T> map(List<F> list, Function<F, T> function) {
        return list.stream().map(function).toList();
    }
}
