package io.highwater.coordination.share;

import io.highwater.coordination.delivery.InFlightRecords;
import io.highwater.coordination.runtime.Coordinator;
import io.highwater.coordination.runtime.CoordinatorTime;
import io.highwater.coordination.runtime.RecordWeight;
import io.highwater.coordination.runtime.StateAccount;
import io.highwater.coordination.runtime.StateRoom;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.coordination.runtime.WriteBuffers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorService;
import org.apache.kafka.coordinator.share.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorRuntimeMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/**
 * The delivery state of the share partitions whose partition of {@code __share_group_state} this broker leads. Any
 * thread; futures complete on the coordinator's threads, when what they show is committed.
 */
public final class ShareCoordination extends Coordinator<ShareCoordinatorService> {
    private static final int DEFAULT_CACHED_BUFFER_BYTES = (1 << 20) + 12;

    /** Before its first fetch, a share partition was measured at half of this. */
    private static final long PARTITION_BYTES = 1_000;

    /** Each partition is created by a request of its own, and thousands of them wait at once. */
    private static final long CREATION_FACTOR = 4;

    /** What a byte of the state's record becomes. */
    private static final long BYTES_PER_STORED_BYTE = 4;

    /** Consecutive records in the same state. */
    private static final long STORED_BATCH_BYTES = 20;

    /** {@link #PARTITION_BYTES} covers so many. */
    private static final int FREE_BATCHES = 16;

    private final int nodeId;
    private final Map<String, String> settings;
    private final StateTopicSettings stateTopic;
    private final IntSupplier cachedBufferBytes;
    private final boolean keepsBuffers;

    /** Of {@code __share_group_state}. */
    private volatile int statePartitions = 1;

    /**
     * Starts nothing yet.
     *
     * @param settings of the broker, by Kafka's names
     * @param cachedBufferBytes {@code share.coordinator.cached.buffer.max.bytes} now
     */
    public ShareCoordination(
            int nodeId,
            Map<String, String> settings,
            StateTopicSettings stateTopic,
            IntSupplier cachedBufferBytes,
            StateTopic log) {
        super("share-coordinator", log);
        this.nodeId = nodeId;
        this.settings = settings;
        this.stateTopic = stateTopic;
        this.keepsBuffers = WriteBuffers.areKept(log);
        this.cachedBufferBytes = cachedBufferBytes;
    }

    @Override
    public StateTopicSettings stateTopic() {
        return stateTopic;
    }

    /** Answers a request of one of the five APIs. Errors are in the response; it fails only after {@link #close}. */
    public CompletableFuture<ApiMessage> answer(ApiMessage request) {
        if (request instanceof InitializeShareGroupStateRequestData initialize) {
            try {
                admit(initialize);
            } catch (PolicyViolationException noRoom) {
                return CompletableFuture.completedFuture(
                        InitializeShareGroupStateResponse.toGlobalErrorResponse(initialize, Errors.POLICY_VIOLATION));
            }
        }
        return request instanceof WriteShareGroupStateRequestData write ? write(write) : pass(request);
    }

    /** An estimate of the heap for one share partition until its state is stored, by the length of its group's id. */
    public static long newPartitionBytes(int groupIdChars) {
        return CREATION_FACTOR * partitionBytes(groupIdChars);
    }

    private static long partitionBytes(int groupIdChars) {
        return PARTITION_BYTES + BYTES_PER_STORED_BYTE * groupIdChars;
    }

    @Override
    protected RecordWeight weigh(ByteBuffer key, ByteBuffer value) {
        long bytes = partitionBytes(key.remaining());
        if (value.remaining() <= FREE_BATCHES * STORED_BATCH_BYTES) {
            return RecordWeight.of(bytes);
        }
        short version = value.getShort();
        ByteBufferAccessor fields = new ByteBufferAccessor(value);
        short type = key.getShort(key.position());
        if (type == CoordinatorRecordType.SHARE_SNAPSHOT.id()
                && version <= ShareSnapshotValue.HIGHEST_SUPPORTED_VERSION) {
            var state = new ShareSnapshotValue(fields, version);
            bytes += batchBytes(state.startOffset(), state.stateBatches(), ShareSnapshotValue.StateBatch::firstOffset);
        } else if (type == CoordinatorRecordType.SHARE_UPDATE.id()
                && version <= ShareUpdateValue.HIGHEST_SUPPORTED_VERSION) {
            var state = new ShareUpdateValue(fields, version);
            bytes += batchBytes(state.startOffset(), state.stateBatches(), ShareUpdateValue.StateBatch::firstOffset);
        }
        return RecordWeight.of(bytes);
    }

    /** Batches of the oldest offsets are free too, so a partition that delivers only those is never refused. */
    private static <B> long batchBytes(long startOffset, List<B> batches, ToLongFunction<B> firstOffset) {
        long counted = batches.stream()
                .filter(batch -> firstOffset.applyAsLong(batch) - startOffset > InFlightRecords.OFFSETS_WITHOUT_ROOM)
                .count();
        return Math.max(0, counted - FREE_BATCHES) * STORED_BATCH_BYTES * BYTES_PER_STORED_BYTE;
    }

    /** Our leaders send the whole state in each update. Those of Kafka do not, so theirs counts with the next snapshot. */
    @Override
    protected ByteBuffer countedAs(ByteBuffer key) {
        ByteBuffer copy =
                ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip();
        return copy.putShort(0, CoordinatorRecordType.SHARE_SNAPSHOT.id());
    }

    /** The group's coordinator knows only the room of its own broker. */
    private void admit(InitializeShareGroupStateRequestData request) {
        long added = 0;
        for (InitializeShareGroupStateRequestData.InitializeStateData topic : request.topics()) {
            for (InitializeShareGroupStateRequestData.PartitionData one : topic.partitions()) {
                added += growth(new SharePartitionId(request.groupId(), topic.topicId(), one.partition()), 0);
            }
        }
        if (added > 0) {
            reserve(added, StateRoom.Need.ADMITTED).release();
        }
    }

    private CompletableFuture<ApiMessage> write(WriteShareGroupStateRequestData request) {
        long added = 0;
        for (WriteShareGroupStateRequestData.WriteStateData topic : request.topics()) {
            for (WriteShareGroupStateRequestData.PartitionData one : topic.partitions()) {
                var id = new SharePartitionId(request.groupId(), topic.topicId(), one.partition());
                long bytes = batchBytes(
                        one.startOffset(), one.stateBatches(), WriteShareGroupStateRequestData.StateBatch::firstOffset);
                added += bytes > 0 ? growth(id, bytes) : 0;
            }
        }
        if (added == 0) {
            return pass(request);
        }
        try {
            StateRoom.Reservation room = reserve(added, StateRoom.Need.EXTENSION);
            return pass(request).whenComplete((response, failure) -> room.release());
        } catch (PolicyViolationException noRoom) {
            var refusal = WriteShareGroupStateResponse.toGlobalErrorResponse(request, Errors.POLICY_VIOLATION);
            refusal.results()
                    .forEach(topic -> topic.partitions().forEach(one -> one.setErrorMessage(noRoom.getMessage())));
            return CompletableFuture.completedFuture(refusal);
        }
    }

    /** What a state with batches of this weight needs beyond the one that the share partition has. */
    private long growth(SharePartitionId id, long batchBytes) {
        StateAccount account = account(StateTopic.partitionFor(id.coordinatorKey(), statePartitions), id.group());
        ByteBuffer key = ByteBuffer.wrap(MessageUtil.toCoordinatorTypePrefixedBytes(new ShareSnapshotKey()
                .setGroupId(id.group())
                .setTopicId(id.topicId())
                .setPartition(id.partition())));
        return account == null ? 0 : account.growth(key, RecordWeight.of(partitionBytes(key.remaining()) + batchBytes));
    }

    private CompletableFuture<ApiMessage> pass(ApiMessage request) {
        return ask(service -> answer(service, request).thenApply(response -> response));
    }

    @SuppressWarnings("NullAway") // the library does not look at the context
    private static CompletableFuture<? extends ApiMessage> answer(ShareCoordinatorService service, ApiMessage request) {
        if (request instanceof WriteShareGroupStateRequestData write) {
            return service.writeState(null, write);
        }
        if (request instanceof ReadShareGroupStateRequestData read) {
            return service.readState(null, read);
        }
        if (request instanceof ReadShareGroupStateSummaryRequestData summary) {
            return service.readStateSummary(null, summary);
        }
        if (request instanceof InitializeShareGroupStateRequestData initialize) {
            return service.initializeState(null, initialize);
        }
        return service.deleteState(null, (DeleteShareGroupStateRequestData) request);
    }

    @Override
    protected ShareCoordinatorService start(int partitionCount) {
        statePartitions = partitionCount;
        ShareCoordinatorConfig config = new Config(settings, cachedBufferBytes, keepsBuffers);
        ShareCoordinatorService service = new ShareCoordinatorService.Builder(nodeId, config)
                .withTime(CoordinatorTime.INSTANCE)
                .withTimer(newTimer())
                .withLoader(newLoader(new ShareCoordinatorRecordSerde(), config.shareCoordinatorLoadBufferSize()))
                .withWriter(newWriter())
                .withCoordinatorRuntimeMetrics(new ShareCoordinatorRuntimeMetrics(registry()))
                .withCoordinatorMetrics(new ShareCoordinatorMetrics(registry()))
                .build();
        service.startup(() -> partitionCount);
        return service;
    }

    @Override
    protected void load(ShareCoordinatorService service, int partition, int leaderEpoch) {
        service.onElection(partition, leaderEpoch);
    }

    @Override
    protected void unload(ShareCoordinatorService service, int partition, OptionalInt leaderEpoch) {
        service.onResignation(partition, leaderEpoch);
    }

    /** Waits until the state of deleted topics is removed. */
    @Override
    protected void update(ShareCoordinatorService service, MetadataDelta delta, MetadataImage image) {
        service.onMetadataUpdate(delta, image);
    }

    @Override
    protected void stop(ShareCoordinatorService service) {
        service.shutdown();
    }

    /** On a small heap it keeps no write buffer for each partition, unless the settings ask for that. */
    private static final class Config extends ShareCoordinatorConfig {
        private final IntSupplier cachedBufferBytes;
        private final boolean keepsBuffers;

        Config(Map<String, String> settings, IntSupplier cachedBufferBytes, boolean keepsBuffers) {
            super(new AbstractConfig(CONFIG_DEF, settings, false));
            this.keepsBuffers = keepsBuffers;
            this.cachedBufferBytes = cachedBufferBytes;
        }

        @Override
        public int shareCoordinatorCachedBufferMaxBytes() {
            int bytes = cachedBufferBytes.getAsInt();
            return keepsBuffers || bytes != DEFAULT_CACHED_BUFFER_BYTES ? bytes : 0;
        }

        @Override
        public OptionalInt shareCoordinatorAppendLingerMs() {
            OptionalInt lingerMs = super.shareCoordinatorAppendLingerMs();
            return keepsBuffers || lingerMs.isPresent() ? lingerMs : OptionalInt.of(0);
        }
    }
}
