package io.highwater.broker.cli.restore;

import io.highwater.broker.cli.client.BrokerConnections;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leader of a partition. Kafka's producer cannot do this job, because it chooses its producer id
 * and its sequence numbers itself. For one thread.
 */
final class TargetPartition {
    private static final int PRODUCE_TIMEOUT_MS = 15_000;

    private final TargetTopic topic;
    private final Uuid topicId;
    private final TopicPartition name;
    private final BrokerConnections brokers;

    /** Null after a failure. */
    private @Nullable Node leader;

    private @Nullable Node leaderWithSettings;

    TargetPartition(TargetTopic topic, TopicDescription description, int index, BrokerConnections brokers) {
        this.topic = topic;
        this.topicId = description.topicId();
        this.name = new TopicPartition(topic.name(), index);
        this.brokers = brokers;
        this.leader = description.partitions().get(index).leader();
    }

    /** How many records earlier runs have written. Fails if the partition has or had any other. */
    long restoredCount(LongPredicate isOwnProducer) throws IOException, InterruptedException {
        return call("restore into " + name, () -> countOnce(isOwnProducer));
    }

    /** Appends one batch, unless it is there already. Its first record must get this offset. */
    void write(MemoryRecords records, long offset) throws IOException, InterruptedException {
        RecordBatch batch = records.firstBatch();
        call("write to " + name, () -> {
            // A broker can forget a producer whose timestamps are old, and would then take the batch twice.
            if (leader == null && countOnce(id -> id == batch.producerId()) >= offset + batch.nextOffset()) {
                return offset;
            }
            checkSettings();
            long given = produce(records);
            if (given != offset) {
                throw new KafkaException("a record got offset " + given + " in place of " + offset
                        + ", so another client writes to the topic. " + TargetTopic.ALTERNATIVES);
            }
            return offset;
        });
    }

    private long call(String what, ClusterRetries.Attempt<Long> attempt) throws IOException, InterruptedException {
        return topic.retries().call(what, () -> {
            try {
                return attempt.run();
            } catch (IOException | ExecutionException | KafkaException e) {
                leader = null;
                throw e;
            }
        });
    }

    private long countOnce(LongPredicate isOwnProducer) throws IOException, ExecutionException, InterruptedException {
        long end = topic.admin()
                .listOffsets(Map.of(name, OffsetSpec.latest()))
                .partitionResult(name)
                .get()
                .offset();
        if (end == 0) {
            return 0;
        }
        RecordBatch last = fetch(end - 1);
        if (last == null
                || !isOwnProducer.test(last.producerId())
                || last.baseSequence() != RestoreProducer.sequenceOf(last.baseOffset())) {
            boolean isOtherRestore = last != null
                    && RestoreProducer.isRestore(last.producerId())
                    && !isOwnProducer.test(last.producerId());
            throw new KafkaException("it has or had other records. " + TargetTopic.ALTERNATIVES
                    + (isOtherRestore
                            ? ". To go on with the restore that wrote them, repeat its backup id and options"
                            : ""));
        }
        return end;
    }

    /** Null if the log has lost its beginning, or has no batch there. */
    private @Nullable RecordBatch fetch(long offset) throws IOException, ExecutionException, InterruptedException {
        var wanted = new FetchRequest.PartitionData(topicId, offset, -1, 1, Optional.empty());
        var response = (FetchResponseData) brokers.sendOnce(
                leader(), FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), 0, 0, Map.of(name, wanted)));
        Errors.forCode(response.errorCode()).maybeThrow();
        if (response.responses().isEmpty()) {
            throw new IOException("a quota allows no fetch");
        }
        var found = response.responses().get(0).partitions().get(0);
        if (found.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code() || found.logStartOffset() > 0) {
            return null;
        }
        Errors.forCode(found.errorCode()).maybeThrow();
        if (found.highWatermark() <= offset) {
            throw new IOException("its leader has not committed offset " + offset + " yet");
        }
        var batches = FetchResponse.recordsOrFail(found).batchIterator();
        return batches.hasNext() ? batches.next() : null;
    }

    /** A leader learns of new settings a moment after the controller has confirmed them. */
    private void checkSettings() throws IOException, ExecutionException, InterruptedException {
        if (leader().equals(leaderWithSettings)) {
            return;
        }
        var wanted = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(name.topic())
                .setConfigurationKeys(List.copyOf(TopicPlan.WHILE_WRITING.keySet()));
        var response = (DescribeConfigsResponseData) brokers.sendOnce(
                leader(),
                new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(wanted))));
        var found = response.results().get(0);
        Errors.forCode(found.errorCode()).maybeThrow();
        for (var setting : found.configs()) {
            if (!Objects.equals(setting.value(), TopicPlan.WHILE_WRITING.get(setting.name()))) {
                throw new IOException("its leader has " + setting.name() + "=" + setting.value());
            }
        }
        leaderWithSettings = leader;
    }

    /** Returns the offset of the first record. */
    private long produce(MemoryRecords records) throws IOException, ExecutionException, InterruptedException {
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
        var response = (ProduceResponseData) brokers.sendOnce(leader(), ProduceRequest.builder(request));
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

    private Node leader() throws IOException, ExecutionException, InterruptedException {
        if (leader == null) {
            TopicDescription now = topic.describeOnce();
            if (!now.topicId().equals(topicId)) {
                throw new KafkaException("the topic was deleted and created again");
            }
            leader = name.partition() < now.partitions().size()
                    ? now.partitions().get(name.partition()).leader()
                    : null;
        }
        if (leader == null || leader.isEmpty()) {
            throw new IOException("it has no leader");
        }
        return leader;
    }
}
