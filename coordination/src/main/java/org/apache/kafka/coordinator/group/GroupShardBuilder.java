package org.apache.kafka.coordinator.group;

import static java.util.Objects.requireNonNull;

import io.highwater.coordination.group.CurrentOffsets;
import io.highwater.coordination.pattern.PatternThreads;
import io.highwater.coordination.runtime.CoordinatorTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorExecutor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetrics;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.CoordinatorShardBuilder;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Builds the library's shard of groups with three corrections. The library deletes a streams group before its topology, and
 * then keeps the names of its topics for ever. It compiles a new pattern on a thread whose stack may be too small. And
 * it lists the offsets of deleted topics. The constructors are only visible in this package.
 */
public final class GroupShardBuilder implements CoordinatorShardBuilder<GroupCoordinatorShard, CoordinatorRecord> {
    /**
     * What all shards of a broker share.
     *
     * @param mayExpire whether offsets and groups expire now
     * @param onExpired gets the tombstones of each expiry, once they are committed
     */
    public record Shared(
            GroupCoordinatorConfig config,
            GroupConfigManager groupConfigs,
            GroupCoordinatorMetrics metrics,
            Plugin<Authorizer> authorizer,
            CurrentOffsets currentOffsets,
            BooleanSupplier mayExpire,
            Consumer<List<CoordinatorRecord>> onExpired) {}

    private final Shared shared;
    private LogContext log = new LogContext();
    private Time time = CoordinatorTime.INSTANCE;
    private @Nullable TopicPartition partition;
    private @Nullable SnapshotRegistry snapshots;
    private @Nullable CoordinatorTimer<CoordinatorRecord> timer;
    private @Nullable CoordinatorExecutor<CoordinatorRecord> executor;

    public GroupShardBuilder(Shared shared) {
        this.shared = shared;
    }

    /** The library's service on a runtime that has such shards. */
    public static GroupCoordinatorService service(
            Shared shared,
            CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
            LogContext log,
            Timer timer,
            Persister shareStates,
            PartitionMetadataClient logEnds) {
        return new GroupCoordinatorService(
                log,
                shared.config(),
                runtime,
                shared.metrics(),
                shared.groupConfigs(),
                shareStates,
                timer,
                logEnds,
                Optional.ofNullable(shared.config().streamsGroupTopologyDescriptionPlugin(Map.of())),
                CoordinatorTime.INSTANCE);
    }

    @Override
    public GroupShardBuilder withLogContext(LogContext value) {
        log = value;
        return this;
    }

    @Override
    public GroupShardBuilder withTime(Time value) {
        time = value;
        return this;
    }

    @Override
    public GroupShardBuilder withTopicPartition(TopicPartition value) {
        partition = value;
        return this;
    }

    @Override
    public GroupShardBuilder withSnapshotRegistry(SnapshotRegistry value) {
        snapshots = value;
        return this;
    }

    @Override
    public GroupShardBuilder withTimer(CoordinatorTimer<CoordinatorRecord> value) {
        timer = value;
        return this;
    }

    @Override
    public GroupShardBuilder withExecutor(CoordinatorExecutor<CoordinatorRecord> value) {
        executor = value;
        return this;
    }

    @Override
    public GroupShardBuilder withCoordinatorMetrics(CoordinatorMetrics value) {

        return this;
    }

    @Override
    public GroupCoordinatorShard build() {
        GroupCoordinatorConfig config = shared.config();
        var counts = shared.metrics().newMetricsShard(requireNonNull(snapshots), requireNonNull(partition));
        GroupMetadataManager groups = new GroupMetadataManager.Builder()
                .withConfig(config)
                .withGroupConfigManager(shared.groupConfigs())
                .withAuthorizerPlugin(Optional.of(shared.authorizer()))
                .withShareGroupAssignor(config.shareGroupAssignors().get(0))
                .withStreamsGroupAssignors(config.streamsGroupAssignors())
                .withGroupCoordinatorMetricsShard(counts)
                .withSnapshotRegistry(snapshots)
                .withExecutor(requireNonNull(executor))
                .withTimer(requireNonNull(timer))
                .withTime(time)
                .withLogContext(log)
                .build();
        OffsetMetadataManager offsets = new OffsetMetadataManager.Builder()
                .withGroupCoordinatorConfig(config)
                .withGroupMetadataManager(groups)
                .withGroupCoordinatorMetricsShard(counts)
                .withSnapshotRegistry(snapshots)
                .withTime(time)
                .withLogContext(log)
                .build();
        return new GroupCoordinatorShard(log, groups, offsets, time, timer, config, shared.metrics(), counts) {
            @Override
            public CoordinatorResult<ConsumerGroupHeartbeatResponseData, CoordinatorRecord> consumerGroupHeartbeat(
                    AuthorizableRequestContext context, ConsumerGroupHeartbeatRequestData request) {
                String pattern = request.subscribedTopicRegex();
                return pattern == null || pattern.isEmpty()
                        ? super.consumerGroupHeartbeat(context, request)
                        : PatternThreads.call(() -> super.consumerGroupHeartbeat(context, request));
            }

            @Override
            public OffsetFetchResponseGroup fetchOffsets(OffsetFetchRequestGroup request, long asOfOffset) {
                return shared.currentOffsets()
                        .fetch(
                                request,
                                each -> super.fetchOffsets(each, asOfOffset),
                                (topic, index) -> offsets.offset(request.groupId(), topic, index));
            }

            @Override
            public CoordinatorResult<Void, CoordinatorRecord> cleanupGroupMetadata() {
                if (!shared.mayExpire().getAsBoolean()) {
                    // The library sets the timer for its next round at the end of each.
                    requireNonNull(timer)
                            .schedule(
                                    GROUP_EXPIRATION_KEY,
                                    config.offsetsRetentionCheckIntervalMs(),
                                    TimeUnit.MILLISECONDS,
                                    true,
                                    this::cleanupGroupMetadata);
                    return new CoordinatorResult<>(List.of());
                }
                var expiry = super.cleanupGroupMetadata();
                CompletableFuture<Void> written =
                        Objects.requireNonNullElseGet(expiry.appendFuture(), CompletableFuture::new);
                var unused = written.thenRun(() -> shared.onExpired().accept(expiry.records()));
                return new CoordinatorResult<>(
                        expiry.records(), expiry.response(), written, expiry.replayRecords(), expiry.isAtomic());
            }

            @Override
            public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
                if (record.value() == null && record.key() instanceof StreamsGroupMetadataKey deleted) {
                    super.replay(
                            offset,
                            producerId,
                            producerEpoch,
                            StreamsCoordinatorRecordHelpers.newStreamsGroupTopologyRecordTombstone(deleted.groupId()));
                }
                if (record.value() != null
                        && record.value().message() instanceof OffsetCommitValue commit
                        && "".equals(commit.metadata())) {
                    // One object for all: the encoding of a response keeps each string in a map by its identity.
                    commit.setMetadata(OffsetAndMetadata.NO_METADATA);
                }
                super.replay(offset, producerId, producerEpoch, record);
            }
        };
    }
}
