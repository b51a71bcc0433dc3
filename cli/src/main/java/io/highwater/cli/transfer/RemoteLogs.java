package io.highwater.cli.transfer;

import io.highwater.broker.inspection.MoveFields;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ProduceRequest;

/** The logs of a real cluster. Kafka's producer cannot do this job, because it chooses its id and its sequence numbers itself. */
record RemoteLogs(Leaders leaders, BatchReader reader) implements TargetLogs {
    private static final int PRODUCE_TIMEOUT_MS = 15_000;

    /**
     * A consumer (-1) would get the high watermark, and a debugging replica (-2) an answer from a follower too. With a
     * broker's id, the connection would count as one of a node.
     */
    private static final int AS_REPLICA = -3;

    @Override
    public <T> T call(String what, ClusterRetries.Attempt<T> attempt) throws IOException, InterruptedException {
        return leaders.call(what, attempt);
    }

    /** A broker lists the producers under the lock of its appends, and tells its log end without it. */
    @Override
    public Map<TopicIdPartition, Map<Long, Integer>> awaitAppends(Collection<TopicIdPartition> partitions)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, Map<Long, Integer>> sequences = new HashMap<>();
        leaders.ask(
                partitions,
                Duration.ZERO,
                asked -> {
                    var request = new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
                    asked.byTopic()
                            .forEach((topic, led) -> request.addTopic(topic)
                                    .setPartitionIndexes(led.stream()
                                            .map(TopicIdPartition::partition)
                                            .toList()));
                    return request;
                },
                (asked, response) -> {
                    for (var topic : ((DescribeProducersResponseData) response).topics()) {
                        for (var each : topic.partitions()) {
                            TopicIdPartition partition =
                                    asked.find(topic.name(), Uuid.ZERO_UUID, each.partitionIndex());
                            if (asked.isAnswered(partition, each.errorCode())) {
                                Map<Long, Integer> last = new HashMap<>();
                                each.activeProducers()
                                        .forEach(producer -> last.put(producer.producerId(), producer.lastSequence()));
                                sequences.put(partition, last);
                            }
                        }
                    }
                });
        return sequences;
    }

    @Override
    public Map<TopicIdPartition, Long> logEnds(Collection<TopicIdPartition> partitions)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, Long> ends = new HashMap<>();
        leaders.ask(
                partitions,
                Duration.ZERO,
                asked -> {
                    Map<TopicPartition, ListOffsetsPartition> wanted = new HashMap<>();
                    asked.partitions()
                            .forEach(each -> wanted.put(
                                    each.topicPartition(),
                                    new ListOffsetsPartition()
                                            .setPartitionIndex(each.partition())
                                            .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)));
                    return ListOffsetsRequest.Builder.forReplica(ApiKeys.LIST_OFFSETS.latestVersion(), AS_REPLICA)
                            .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(wanted));
                },
                (asked, response) -> {
                    for (var topic : ((ListOffsetsResponseData) response).topics()) {
                        for (var each : topic.partitions()) {
                            TopicIdPartition partition =
                                    asked.find(topic.name(), Uuid.ZERO_UUID, each.partitionIndex());
                            if (asked.isAnswered(partition, each.errorCode())) {
                                ends.put(partition, each.offset());
                            }
                        }
                    }
                });
        return ends;
    }

    @Override
    public Map<TopicIdPartition, BatchReader.Chunk> read(Map<TopicIdPartition, BatchReader.Range> ranges)
            throws IOException, ExecutionException, InterruptedException {
        leaders.console()
                .progress("Looking for earlier writes in "
                        + ranges.keySet().iterator().next().topic());
        return reader.fetchOnce(ranges, Step.MAX_BYTES, IsolationLevel.READ_UNCOMMITTED);
    }

    @Override
    public void produce(
            Map<TopicIdPartition, Payload> payloads, BiConsumer<TopicIdPartition, PartitionProduceResponse> onAnswer)
            throws IOException, ExecutionException, InterruptedException {
        leaders.ask(
                payloads.keySet(),
                leaders.cluster().retries().maxWait(),
                asked -> {
                    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(PRODUCE_TIMEOUT_MS);
                    asked.byTopic().forEach((name, led) -> {
                        var topic = new ProduceRequestData.TopicProduceData()
                                .setName(name)
                                .setTopicId(led.getFirst().topicId());
                        for (TopicIdPartition each : led) {
                            Payload payload = Objects.requireNonNull(payloads.get(each));
                            topic.partitionData()
                                    .add(new ProduceRequestData.PartitionProduceData()
                                            .setIndex(each.partition())
                                            .setRecords(payload.records()));
                            if (payload.placing() != null
                                    && topic.unknownTaggedFields().isEmpty()) {
                                MoveFields.addPlacing(topic, payload.placing());
                            }
                        }
                        request.topicData().add(topic);
                    });
                    return new PlainRequest(
                            ApiKeys.PRODUCE,
                            ApiKeys.PRODUCE.latestVersion(),
                            version -> new ProduceRequest(request, version));
                },
                (asked, response) -> {
                    for (var topic : ((ProduceResponseData) response).responses()) {
                        topic.partitionResponses()
                                .forEach(each ->
                                        onAnswer.accept(asked.find(topic.name(), topic.topicId(), each.index()), each));
                    }
                });
    }
}
