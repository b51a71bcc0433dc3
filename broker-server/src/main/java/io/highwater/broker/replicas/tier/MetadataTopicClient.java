package io.highwater.broker.replicas.tier;

import io.highwater.broker.peer.PeerRequest;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import io.highwater.tiering.metadata.MetadataTopic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the metadata topic over the connections between brokers, so that it needs no listener or login of
 * its own. A request that meets a change of the leader is sent again for a few seconds. Any thread.
 */
final class MetadataTopicClient implements MetadataTopic {
    private static final int TIMEOUT_MS = 10_000;
    private static final int FETCH_BYTES = 1 << 20;
    private static final long RETRY_MS = 3_000;
    private static final long PAUSE_MS = 100;

    private final int nodeId;
    private final ControlPlane controlPlane;
    private final StateTopicSettings settings;
    private final IndexSettings indexSettings;
    private final Calls reads;
    private final Calls writes;
    private final Clock clock;
    private volatile boolean stopped;

    private interface Request<T> {
        T sendTo(PartitionView partition) throws IOException;
    }

    MetadataTopicClient(
            int nodeId,
            ControlPlane controlPlane,
            StateTopicSettings settings,
            Calls reads,
            Calls writes,
            Clock clock) {
        this.nodeId = nodeId;
        this.controlPlane = controlPlane;
        this.settings = settings;
        this.indexSettings = new IndexSettings(controlPlane, clock);
        this.reads = reads;
        this.writes = writes;
        this.clock = clock;
    }

    /** Nothing is sent again from now on. */
    void stop() {
        stopped = true;
    }

    @Override
    public @Nullable Description describe() {
        TopicView topic = controlPlane.image().topic(NAME);
        return topic == null
                ? null
                : new Description(
                        topic.id(),
                        topic.partitions().size(),
                        topic.partitions().stream()
                                .filter(partition -> partition.leader() == nodeId)
                                .map(PartitionView::index)
                                .collect(Collectors.toSet()));
    }

    @Override
    public void create() throws IOException {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(settings.asCreatable());
        CreatableTopicResult result = ((CreateTopicsResponseData) Calls.await(controlPlane.ask(request)))
                .topics()
                .iterator()
                .next();
        ApiError error = new ApiError(result.errorCode(), result.errorMessage());
        if (error.isFailure() && !error.is(Errors.TOPIC_ALREADY_EXISTS)) {
            throw new IOException(NAME + " cannot be created: " + error.messageWithFallback()
                    + " It has as many replicas as offsets.topic.replication.factor, or rlmm.config."
                    + TierSettings.TOPIC + "replication.factor");
        }
    }

    @Override
    public void mendSettings() {
        indexSettings.mend();
    }

    @Override
    public long append(int index, byte[] value) throws IOException {
        return toLeader(index, partition -> {
            MemoryRecords records =
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(clock.wallMs(), value));
            var only = writes.ask(
                    partition.leader(), PeerRequest.produce(partition.topicIdPartition(), records, TIMEOUT_MS));
            Calls.check(partition.leader(), partition.topicPartition(), only.errorCode());
            return only.baseOffset();
        });
    }

    @Override
    public @Nullable Read read(int index, long offset) throws IOException {
        return toLeader(index, partition -> {
                    var wanted = new FetchPartition()
                            .setCurrentLeaderEpoch(partition.leaderEpoch())
                            .setFetchOffset(offset)
                            .setPartitionMaxBytes(FETCH_BYTES);
                    var request = PeerRequest.fetch(Map.of(partition.topicIdPartition(), wanted), FETCH_BYTES, 0);
                    var only = reads.ask(partition.leader(), request).get(partition.topicIdPartition());
                    if (only == null) {
                        throw new IOException("broker " + partition.leader() + " throttles the reads of " + NAME);
                    }
                    if (only.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                        return Optional.<Read>empty();
                    }
                    Calls.check(partition.leader(), partition.topicPartition(), only.errorCode());
                    return Optional.of(
                            new Read((MemoryRecords) FetchResponse.recordsOrFail(only), only.highWatermark()));
                })
                .orElse(null);
    }

    @Override
    public long offsetFor(int index, long timestampMs) throws IOException {
        return toLeader(
                index,
                partition -> reads.offsetFor(
                        partition.leader(),
                        ListOffsetsRequest.CONSUMER_REPLICA_ID,
                        partition.topicPartition(),
                        partition.leaderEpoch(),
                        timestampMs));
    }

    @Override
    public void deleteBefore(int index, long offset) throws IOException {
        PartitionView partition = led(index);
        DeleteRecordsRequestData request = new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics()
                .add(new DeleteRecordsTopic()
                        .setName(NAME)
                        .setPartitions(List.of(new DeleteRecordsPartition()
                                .setPartitionIndex(index)
                                .setOffset(offset))));
        short errorCode = writes.ask(partition.leader(), PeerRequest.of(request, DeleteRecordsResponseData.class))
                .topics()
                .iterator()
                .next()
                .partitions()
                .iterator()
                .next()
                .errorCode();
        Calls.check(partition.leader(), partition.topicPartition(), errorCode);
    }

    private <T> T toLeader(int index, Request<T> request) throws IOException {
        return Retry.every(PAUSE_MS, RETRY_MS, clock).call(() -> request.sendTo(led(index)), _ -> !stopped);
    }

    private PartitionView led(int index) throws IOException {
        PartitionView partition = controlPlane.image().partition(NAME, index);
        if (partition == null || partition.leader() == PartitionView.NO_LEADER) {
            throw new IOException(NAME + "-" + index + " has no leader");
        }
        return partition;
    }
}
