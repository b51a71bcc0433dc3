package io.highwater.cli.restore;

import io.highwater.cli.client.BrokerConnections;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leader of a partition. Kafka's producer cannot do this job, because it chooses its producer id
 * and its sequence numbers itself. For one thread.
 *
 * <p>The high watermark cannot show whether a failed write must be sent again: the batch may be stored and not yet
 * committed. After a failure the command first sends DescribeProducers, which waits for an append that is under way. It
 * waits for the answer to a write while the leader stays, and resets the connection if it gives up or is killed.
 */
final class RemoteLeader implements PartitionLeader {
    private static final int PRODUCE_TIMEOUT_MS = 15_000;

    /**
     * A consumer (-1) would get the high watermark, and a debugging replica (-2) an answer from a follower too. With a
     * broker's id, the connection would count as one of a node.
     */
    private static final int AS_REPLICA = -3;

    private final TargetTopic topic;
    private final Uuid topicId;
    private final TopicPartition name;
    private final Map<String, String> settings;
    private final BrokerConnections brokers;

    /** Null after a failure. */
    private @Nullable Node leader;

    private @Nullable Node leaderWithSettings;

    /** @param settings those that a write needs */
    RemoteLeader(
            TargetTopic topic,
            TopicDescription description,
            int index,
            Map<String, String> settings,
            BrokerConnections brokers) {
        this.topic = topic;
        this.topicId = description.topicId();
        this.name = new TopicPartition(topic.name(), index);
        this.settings = settings;
        this.brokers = brokers;
        this.leader = description.partitions().get(index).leader();
    }

    @Override
    public void forget() {
        leader = null;
    }

    /** A broker lists the producers under the lock of its appends, and tells its log end without it. */
    @Override
    public void awaitAppends() throws IOException, ExecutionException, InterruptedException {
        var request = new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
        request.addTopic(name.topic()).setPartitionIndexes(List.of(name.partition()));
        var response = (DescribeProducersResponseData) brokers.sendOnce(leader(), request);
        Errors.forCode(response.topics().get(0).partitions().get(0).errorCode()).maybeThrow();
    }

    @Override
    public long logStart() throws IOException, ExecutionException, InterruptedException {
        return listOffset(ListOffsetsRequest.EARLIEST_TIMESTAMP);
    }

    @Override
    public long logEnd() throws IOException, ExecutionException, InterruptedException {
        return listOffset(ListOffsetsRequest.LATEST_TIMESTAMP);
    }

    @Override
    public RecordBatch committedBatchAt(long offset) throws IOException, ExecutionException, InterruptedException {
        var wanted = new FetchRequest.PartitionData(topicId, offset, -1, 1, Optional.empty());
        var response = (FetchResponseData) brokers.sendOnce(
                leader(), FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), 0, 0, Map.of(name, wanted)));
        Errors.forCode(response.errorCode()).maybeThrow();
        if (response.responses().isEmpty()) {
            throw new IOException("a quota allows no fetch");
        }
        var found = response.responses().get(0).partitions().get(0);
        if (found.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
            throw new IOException("its leader has no offset " + offset + " any more");
        }
        Errors.forCode(found.errorCode()).maybeThrow();
        if (found.highWatermark() <= offset) {
            throw new IOException("its leader has not committed offset " + offset + " yet");
        }
        var batches = FetchResponse.recordsOrFail(found).batchIterator();
        if (!batches.hasNext()) {
            throw new KafkaException("it has or had other records. " + TargetTopic.ALTERNATIVES);
        }
        return batches.next();
    }

    /** A leader learns of new settings a moment after the controller has confirmed them. */
    @Override
    public void checkSettings() throws IOException, ExecutionException, InterruptedException {
        if (leader().equals(leaderWithSettings)) {
            return;
        }
        var wanted = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(name.topic())
                .setConfigurationKeys(List.copyOf(settings.keySet()));
        var response = (DescribeConfigsResponseData) brokers.sendOnce(
                leader(),
                new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(wanted))));
        var found = response.results().get(0);
        Errors.forCode(found.errorCode()).maybeThrow();
        for (var setting : found.configs()) {
            if (!Objects.equals(setting.value(), settings.get(setting.name()))) {
                throw new IOException("its leader has " + setting.name() + "=" + setting.value());
            }
        }
        leaderWithSettings = leader;
    }

    @Override
    public long produce(MemoryRecords records) throws IOException, ExecutionException, InterruptedException {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(PRODUCE_TIMEOUT_MS);
        var partition = new ProduceRequestData.PartitionProduceData()
                .setIndex(name.partition())
                .setRecords(records);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(name.topic())
                        .setTopicId(topicId)
                        .setPartitionData(List.of(partition)));
        Node asked = leader();
        var response = (ProduceResponseData) brokers.sendWrite(
                asked, ProduceRequest.builder(request), topic.retries().maxWait(), () -> isReplaced(asked));
        var result = response.responses().iterator().next().partitionResponses().get(0);
        Errors error = Errors.forCode(result.errorCode());
        if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || error == Errors.DUPLICATE_SEQUENCE_NUMBER) {
            throw new IOException("another run of this restore is ahead, or the partition has lost records");
        }
        if (error != Errors.NONE) {
            throw error.exception(result.errorMessage());
        }
        return result.baseOffset();
    }

    private long listOffset(long timestamp) throws IOException, ExecutionException, InterruptedException {
        var wanted =
                new ListOffsetsPartition().setPartitionIndex(name.partition()).setTimestamp(timestamp);
        var request = ListOffsetsRequest.Builder.forReplica(ApiKeys.LIST_OFFSETS.latestVersion(), AS_REPLICA)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(Map.of(name, wanted)));
        var response = (ListOffsetsResponseData) brokers.sendOnce(leader(), request);
        var found = response.topics().get(0).partitions().get(0);
        Errors.forCode(found.errorCode()).maybeThrow();
        return found.offset();
    }

    private boolean isReplaced(Node asked) throws InterruptedException {
        try {
            Node now = lookUp();
            return now != null && !now.isEmpty() && now.id() != asked.id();
        } catch (ExecutionException e) {
            return false; // a cluster that does not answer has named no other leader
        }
    }

    private Node leader() throws IOException, ExecutionException, InterruptedException {
        if (leader == null) {
            leader = lookUp();
        }
        if (leader == null || leader.isEmpty()) {
            throw new IOException("it has no leader");
        }
        return leader;
    }

    private @Nullable Node lookUp() throws ExecutionException, InterruptedException {
        TopicDescription now = topic.describeOnce();
        if (!now.topicId().equals(topicId)) {
            throw new KafkaException("the topic was deleted and created again");
        }
        return name.partition() < now.partitions().size()
                ? now.partitions().get(name.partition()).leader()
                : null;
    }
}
