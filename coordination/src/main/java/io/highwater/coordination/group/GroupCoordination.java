package io.highwater.coordination.group;

import static java.util.Objects.requireNonNull;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.MetricsRegistry;
import io.highwater.coordination.history.GroupHistory;
import io.highwater.coordination.pattern.PatternLimits;
import io.highwater.coordination.runtime.Coordinator;
import io.highwater.coordination.runtime.CoordinatorMetric;
import io.highwater.coordination.runtime.CoordinatorTime;
import io.highwater.coordination.runtime.RecordWeight;
import io.highwater.coordination.runtime.StateAccount;
import io.highwater.coordination.runtime.StateTopic;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.coordination.runtime.WriteBuffers;
import io.highwater.coordination.share.StatePersister;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupShardBuilder;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorRuntimeMetrics;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups whose partition of {@code __consumer_offsets} this broker leads, and every request about them.
 *
 * <p>All methods may be called from any thread and return at once; futures complete on the coordinator's threads. A
 * refusal is an error code inside the answer (NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, ...). A future that fails
 * is a fault of ours or comes after {@link #close}.
 *
 * <p>The coordinator takes every topic that it is given: the caller checks whether topics exist and whether the client
 * may use them.
 */
public final class GroupCoordination extends Coordinator<GroupCoordinatorService> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordination.class);

    private final int nodeId;
    private final GroupSettings settings;
    private final TopicFilter topicFilter;
    private final GroupHistory history;
    private final ShareGroupServices shareGroups;
    private final MetricsRegistry groupCounts = new MetricsRegistry();
    private final GroupWeights weights = new GroupWeights();
    private final LatestRequests<JoinGroupResponseData> joins =
            new LatestRequests<>(() -> new JoinGroupResponseData().setErrorCode(Errors.REBALANCE_IN_PROGRESS.code()));
    private final LatestRequests<SyncGroupResponseData> syncs =
            new LatestRequests<>(() -> new SyncGroupResponseData().setErrorCode(Errors.REBALANCE_IN_PROGRESS.code()));
    private final UnrecordedState unrecorded = new UnrecordedState(CoordinatorTime.INSTANCE::hiResClockMs);

    /** Of {@code __consumer_offsets}. */
    private volatile int statePartitions = 1;

    /** Null until the engine has started. */
    private volatile @Nullable CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime;

    /** The zero id matches every offset. */
    private volatile Function<String, @Nullable Uuid> topicIds = name -> Uuid.ZERO_UUID;

    private volatile BooleanSupplier isExpirySuspended = () -> false;

    /**
     * Starts nothing yet.
     *
     * @param settings broker settings by Kafka's names, as text; names of others are ignored, missing ones have Kafka's
     *     default
     * @param mayDescribe whether a member may describe a topic that matches its pattern. Called on the coordinator's
     *     threads
     * @throws org.apache.kafka.common.config.ConfigException if a setting is wrong
     */
    public GroupCoordination(
            int nodeId,
            Map<String, String> settings,
            StateTopic offsets,
            BiPredicate<GroupRequestContext, String> mayDescribe,
            ShareGroupServices shareGroups) {
        super("group-coordinator", offsets);
        this.nodeId = nodeId;
        this.history = new GroupHistory(nodeId);
        this.shareGroups = shareGroups;
        this.topicFilter = new TopicFilter(mayDescribe);
        this.settings = new GroupSettings(settings, WriteBuffers.areKept(offsets), new BoundedAssignors(this::reserve));
    }

    @Override
    public StateTopicSettings stateTopic() {
        GroupCoordinatorConfig config = settings.coordinator();
        return new StateTopicSettings(
                Topic.GROUP_METADATA_TOPIC_NAME,
                config.offsetsTopicPartitions(),
                config.offsetsTopicReplicationFactor(),
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "compression.type",
                        "producer",
                        "segment.bytes",
                        Integer.toString(config.offsetsTopicSegmentBytes())));
    }

    /**
     * Sets the dynamic settings of one group ({@code consumer.session.timeout.ms} ...); an empty map returns it to the
     * broker's. Values out of the broker's range are brought into it. An invalid value, which another version may have
     * stored, is left out.
     *
     * @return why, for each of those
     */
    public List<String> onGroupConfig(String groupId, Map<String, String> config) {
        List<String> leftOut = new ArrayList<>();
        Properties properties = new Properties();
        config.forEach((name, value) -> {
            String refusal = GroupSettingRules.refusal(name, value);
            if (refusal == null) {
                properties.setProperty(name, value);
            } else {
                leftOut.add(refusal);
            }
        });
        inOrder(service -> {
            try {
                service.updateGroupConfig(groupId, properties);
            } catch (RuntimeException e) {
                LOG.warn("Group {} keeps its settings, the new ones are wrong: {}", groupId, e.toString());
            }
        });
        return leftOut;
    }

    /**
     * The broker's settings have changed: those that Kafka lets change live are taken, the others wait for the next
     * start.
     *
     * @param newSettings as for the constructor; missing ones have their value of the start
     * @throws org.apache.kafka.common.config.ConfigException if one is wrong; then nothing changes
     */
    public void onBrokerSettings(Map<String, String> newSettings) {
        settings.replace(newSettings);
    }

    /**
     * Counts of groups and offsets by the names of Kafka's {@code GroupMetadataManager}: {@code NumGroups} and so on;
     * empty before {@link #isInUse}.
     */
    public Collection<CoordinatorMetric> groupCounts() {
        List<CoordinatorMetric> all = new ArrayList<>();
        groupCounts.allMetrics().forEach((name, metric) -> {
            if (metric instanceof Gauge<?> gauge && gauge.value() instanceof Number number) {
                all.add(new CoordinatorMetric(name.getName(), Map.of(), number.doubleValue()));
            }
        });
        return all;
    }

    /**
     * From now on, a list of all offsets of a group has only those of these topics. The coordinator's own metadata would
     * not do, because a commit can overtake them.
     *
     * @param currentIds by name, from the metadata that commits are checked against; null for an unknown topic
     */
    public void listOffsetsOf(Function<String, @Nullable Uuid> currentIds) {
        topicIds = currentIds;
    }

    /** From now on, no committed offset and no group expires while the condition holds. */
    public void suspendExpiryWhile(BooleanSupplier condition) {
        isExpirySuspended = condition;
    }

    /** Why its groups rebalance. */
    public GroupHistory history() {
        return history;
    }

    // -- the size of the state

    /** Without what every group has, whatever its contents. */
    @Override
    public long stateBytes() {
        return super.stateBytes() + unrecorded.bytes();
    }

    /** Takes the members whose sessions have ended out of {@link #stateBytes}. To be called regularly. */
    public void recount() {
        unrecorded.expire();
    }

    /**
     * What a request would add to {@link #stateBytes}. The caller reserves that; the coordinator itself reserves only
     * what no request shows, such as the partitions of a topic that has grown.
     *
     * @param partitionsOf of a topic; 0 if it does not exist
     */
    public GroupDemand demand(ApiMessage request, String clientId, ToIntFunction<String> partitionsOf) {
        Function<String, @Nullable StateAccount> accounts =
                id -> account(StateTopic.partitionFor(id, statePartitions), id);
        return new GroupDemands(weights, unrecorded, accounts, clientId, partitionsOf).of(request);
    }

    @Override
    protected RecordWeight weigh(ByteBuffer key, ByteBuffer value) {
        return weights.weigh(key, value);
    }

    // -- the library

    @Override
    protected GroupCoordinatorService start(int partitionCount) {
        GroupCoordinatorConfig config = settings.coordinator();
        statePartitions = partitionCount;
        var shared = new GroupShardBuilder.Shared(
                config,
                new GroupConfigManager(config, settings.shareGroups()),
                new GroupCoordinatorMetrics(groupCounts, registry()),
                Plugin.wrapInstance(topicFilter, null, ""),
                new CurrentOffsets(name -> topicIds.apply(name)),
                () -> !isExpirySuspended.getAsBoolean(),
                tombstones -> history.onExpired(tombstones, config.offsetsRetentionMs()));
        GroupEngine.Started started = new GroupEngine(
                        nodeId, shared, newTimer(), new GroupCoordinatorRuntimeMetrics(registry()))
                .start(
                        history.observe(
                                newLoader(new GroupCoordinatorRecordSerde(), config.offsetsLoadBufferSize()),
                                partitionCount),
                        history.observe(newWriter()),
                        new StatePersister(shareGroups.states(), this::reserve, shareGroups.maxWaitingBytes()),
                        shareGroups.asMetadataClient());
        runtime = started.runtime();
        started.service().startup(() -> partitionCount);
        return started.service();
    }

    @Override
    protected void forgetExpired(GroupCoordinatorService service) {
        var unused = requireNonNull(runtime)
                .scheduleWriteAllOperation("ForgetExpired", GroupCoordinatorShard::cleanupGroupMetadata);
    }

    @Override
    protected void load(GroupCoordinatorService service, int partition, int leaderEpoch) {
        service.onElection(partition, leaderEpoch);
    }

    @Override
    protected void unload(GroupCoordinatorService service, int partition, OptionalInt leaderEpoch) {
        history.onUnloaded(partition);
        service.onResignation(partition, leaderEpoch);
    }

    /** Waits until the offsets of deleted topics are removed. */
    @Override
    protected void update(GroupCoordinatorService service, MetadataDelta delta, MetadataImage image) {
        history.onTopics(image.topics());
        weights.onTopics(image.topics().topicsById().size());
        service.onMetadataUpdate(delta, image);
    }

    @Override
    protected void stop(GroupCoordinatorService service) {
        service.shutdown();
        groupCounts.shutdown();
    }

    // -- requests: one method per API

    /**
     * Completes when the rebalance that the member takes part in has gathered its members: up to the rebalance timeout
     * later.
     */
    public CompletableFuture<JoinGroupResponseData> joinGroup(
            GroupRequestContext caller, JoinGroupRequestData request) {
        return unrecorded
                .join(
                        request,
                        caller.clientId(),
                        () -> joins.send(
                                request.groupId(),
                                request.memberId(),
                                () -> ask(service -> history.join(
                                        request,
                                        caller.apiVersion(),
                                        caller.clientId(),
                                        caller.clientAddress(),
                                        caller.correlationId(),
                                        () -> service.joinGroup(
                                                caller.asContext(), request, BufferSupplier.NO_CACHING)))))
                .thenApply(response -> noted(caller, request.groupId(), response.errorCode(), response));
    }

    /** Shows the history the error of a response, and returns the response. */
    private <T> T noted(GroupRequestContext caller, String groupId, short errorCode, T response) {
        if (errorCode != Errors.NONE.code()) {
            history.onError(groupId, caller.clientId(), caller.clientAddress(), errorCode);
        }
        return response;
    }

    /** Completes when the group's leader has brought the assignment. */
    public CompletableFuture<SyncGroupResponseData> syncGroup(
            GroupRequestContext caller, SyncGroupRequestData request) {
        return unrecorded.waitFor(
                request.groupId(),
                request.memberId(),
                () -> syncs.send(
                        request.groupId(),
                        request.memberId(),
                        () -> ask(service -> history.sync(
                                request,
                                () -> service.syncGroup(caller.asContext(), request, BufferSupplier.NO_CACHING)))));
    }

    /** Heartbeat of the classic protocol. */
    public CompletableFuture<HeartbeatResponseData> heartbeat(
            GroupRequestContext caller, HeartbeatRequestData request) {
        unrecorded.onContact(request.groupId(), request.memberId());
        return ask(service -> history.heartbeat(request, () -> service.heartbeat(caller.asContext(), request)))
                .thenApply(response -> noted(caller, request.groupId(), response.errorCode(), response));
    }

    /** Removes members of the classic protocol, or static ones of either. */
    public CompletableFuture<LeaveGroupResponseData> leaveGroup(
            GroupRequestContext caller, LeaveGroupRequestData request) {
        history.onLeave(request, caller.correlationId());
        return ask(service -> service.leaveGroup(caller.asContext(), request)).thenApply(response -> {
            response.members().stream()
                    .filter(member -> member.errorCode() == Errors.NONE.code())
                    .forEach(member -> unrecorded.onLeft(request.groupId(), member.memberId()));
            return response;
        });
    }

    /** Heartbeat, join and leave of KIP-848. */
    public CompletableFuture<ConsumerGroupHeartbeatResponseData> consumerGroupHeartbeat(
            GroupRequestContext caller, ConsumerGroupHeartbeatRequestData request) {
        String excess =
                request.subscribedTopicRegex() == null ? null : PatternLimits.excess(request.subscribedTopicRegex());
        if (excess != null) {
            return CompletableFuture.completedFuture(new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code())
                    .setErrorMessage("The pattern of the subscription is too large: " + excess + "."));
        }
        history.onEpochHeartbeat(request.groupId(), request.memberId(), request.memberEpoch());
        return ask(service -> service.consumerGroupHeartbeat(caller.asContext(), request))
                .thenApply(response -> noted(caller, request.groupId(), response.errorCode(), response));
    }

    /**
     * Completes when the offsets are replicated to all in-sync replicas, or after {@code offsets.commit.timeout.ms}.
     */
    public CompletableFuture<OffsetCommitResponseData> commitOffsets(
            GroupRequestContext caller, OffsetCommitRequestData request) {
        unrecorded.onContact(request.groupId(), request.memberId());
        return ask(service -> service.commitOffsets(caller.asContext(), request, BufferSupplier.NO_CACHING))
                .thenApply(response -> noted(caller, request.groupId(), firstError(response), response));
    }

    /** A refusal of the member is the error of each partition. */
    private static short firstError(OffsetCommitResponseData response) {
        return response.topics().isEmpty()
                        || response.topics().get(0).partitions().isEmpty()
                ? Errors.NONE.code()
                : response.topics().get(0).partitions().get(0).errorCode();
    }

    /** Commits offsets that become valid when the producer's transaction is committed. Completes as the other. */
    public CompletableFuture<TxnOffsetCommitResponseData> commitTransactionalOffsets(
            GroupRequestContext caller, TxnOffsetCommitRequestData request) {
        return ask(
                service -> service.commitTransactionalOffsets(caller.asContext(), request, BufferSupplier.NO_CACHING));
    }

    /**
     * A transaction has ended: its offsets become valid, or are forgotten. Completes when the marker is committed, or
     * fails with one of Kafka's own exceptions.
     *
     * @param partition of the offsets topic
     */
    public CompletableFuture<Void> completeTransaction(TopicPartition partition, TxnMarkerEntry marker) {
        return ask(service -> service.completeTransaction(
                partition,
                marker.producerId(),
                marker.producerEpoch(),
                marker.coordinatorEpoch(),
                marker.transactionResult(),
                marker.transactionVersion()));
    }

    /**
     * Committed offsets of groups, in their order: those asked for, or all in existing topics if the topics are null.
     *
     * <p>The library has two ways to answer. One looks at what is known to be committed, and a new leader does not know
     * at first what its predecessor had committed: offsets would be missing. The other waits for that, but refuses
     * offsets that an open transaction is about to change.
     *
     * @param requireStable refuse those
     */
    public CompletableFuture<List<OffsetFetchResponseGroup>> fetchOffsets(
            GroupRequestContext caller, List<OffsetFetchRequestGroup> asked, boolean requireStable) {
        if (asked.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        var reads = StableOffsets.reads(caller.apiVersion());
        return ask(service ->
                        reads.ask(requireNonNull(runtime), Topic.GROUP_METADATA_TOPIC_NAME, statePartitions, asked))
                .exceptionally(failure -> reads.failed(asked, failure))
                .thenCompose(stable -> {
                    if (requireStable) {
                        stable.stream()
                                .filter(GroupCoordination::hasUnstable)
                                .forEach(group -> history.onUnstableOffsets(group.groupId()));
                        return CompletableFuture.completedFuture(stable);
                    }
                    return replaceUnstable(caller, asked, stable);
                });
    }

    /** The same for one group. */
    public CompletableFuture<OffsetFetchResponseGroup> fetchOffsets(
            GroupRequestContext caller, OffsetFetchRequestGroup request, boolean requireStable) {
        return fetchOffsets(caller, List.of(request), requireStable).thenApply(answers -> answers.get(0));
    }

    /** Replaces each answer that has an unstable offset by the offsets as of the high watermark. */
    private CompletableFuture<List<OffsetFetchResponseGroup>> replaceUnstable(
            GroupRequestContext caller, List<OffsetFetchRequestGroup> asked, List<OffsetFetchResponseGroup> answers) {
        CompletableFuture<?>[] reads = IntStream.range(0, asked.size())
                .filter(place -> hasUnstable(answers.get(place)))
                .mapToObj(place -> readOffsets(caller, asked.get(place))
                        .exceptionally(failure -> OffsetFetchResponse.groupError(
                                asked.get(place), Errors.forException(failure), caller.apiVersion()))
                        .thenAccept(answer -> answers.set(place, answer)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(reads).thenApply(all -> answers);
    }

    /** The offsets as of the high watermark. Unlike {@link #fetchOffsets}, it waits for no write. Fails with its error. */
    public CompletableFuture<OffsetFetchResponseGroup> readOffsets(
            GroupRequestContext caller, OffsetFetchRequestGroup request) {
        return ask(service -> service.fetchOffsets(caller.asContext(), request, false));
    }

    /** Whether an open transaction is about to change one of these offsets, which were required to be stable. */
    public static boolean hasUnstable(OffsetFetchResponseGroup group) {
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Removes committed offsets of topics that no member subscribes. */
    public CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            GroupRequestContext caller, OffsetDeleteRequestData request) {
        return ask(service -> service.deleteOffsets(caller.asContext(), request, BufferSupplier.NO_CACHING));
    }

    /** Groups of all partitions led here, filtered by state and type. */
    public CompletableFuture<ListGroupsResponseData> listGroups(
            GroupRequestContext caller, ListGroupsRequestData request) {
        // The library leaves out the groups of a partition that it could not load, and reports no error.
        // Clients would repeat the request after any other error of a coordinator, until their timeout.
        return ask(service -> service.listGroups(caller.asContext(), request))
                .thenApply(listed ->
                        loadFailures().isEmpty() ? listed : listed.setErrorCode(Errors.NOT_COORDINATOR.code()));
    }

    /** Describes classic groups; one entry per id asked for. */
    public CompletableFuture<List<DescribeGroupsResponseData.DescribedGroup>> describeGroups(
            GroupRequestContext caller, List<String> groupIds) {
        return ask(service -> service.describeGroups(caller.asContext(), groupIds));
    }

    /** Describes KIP-848 groups; one entry per id asked for. */
    public CompletableFuture<List<ConsumerGroupDescribeResponseData.DescribedGroup>> consumerGroupDescribe(
            GroupRequestContext caller, List<String> groupIds) {
        return ask(service -> service.consumerGroupDescribe(caller.asContext(), groupIds))
                .thenApply(found -> DistinctMembers.in(found, group -> group.members(), member -> member.memberId()));
    }

    /** Heartbeat, join and leave of a streams group (KIP-1071). */
    public CompletableFuture<StreamsHeartbeat> streamsGroupHeartbeat(
            GroupRequestContext caller, StreamsGroupHeartbeatRequestData request) {
        history.onEpochHeartbeat(request.groupId(), request.memberId(), request.memberEpoch());
        return ask(service -> service.streamsGroupHeartbeat(caller.asContext(), request))
                .thenApply(result -> {
                    if (result.data().errorCode() == Errors.NONE.code()) {
                        unrecorded.onHeartbeat(request, settings.coordinator().streamsGroupMaxSessionTimeoutMs());
                    }
                    history.onStreamsResponse(request.groupId(), result.data());
                    history.onError(
                            request.groupId(),
                            caller.clientId(),
                            caller.clientAddress(),
                            result.data().errorCode());
                    return new StreamsHeartbeat(
                            result.data(), List.copyOf(result.creatableTopics().values()));
                });
    }

    /** Describes streams groups; one entry per id asked for. */
    public CompletableFuture<List<StreamsGroupDescribeResponseData.DescribedGroup>> streamsGroupDescribe(
            GroupRequestContext caller, List<String> groupIds, boolean withTopologyDescription) {
        return ask(service -> service.streamsGroupDescribe(caller.asContext(), groupIds, withTopologyDescription))
                .thenApply(found -> DistinctMembers.in(found, group -> group.members(), member -> member.memberId()));
    }

    /** Passes a description to the plugin that stores them; UNSUPPORTED_VERSION without one. */
    public CompletableFuture<StreamsGroupTopologyDescriptionUpdateResponseData> updateTopologyDescription(
            GroupRequestContext caller, StreamsGroupTopologyDescriptionUpdateRequestData request) {
        return ask(service -> service.streamsGroupTopologyDescriptionUpdate(caller.asContext(), request));
    }

    /** Heartbeat, join and leave of a share group (KIP-932). */
    public CompletableFuture<ShareGroupHeartbeatResponseData> shareGroupHeartbeat(
            GroupRequestContext caller, ShareGroupHeartbeatRequestData request) {
        history.onEpochHeartbeat(request.groupId(), request.memberId(), request.memberEpoch());
        return ask(service -> service.shareGroupHeartbeat(caller.asContext(), request))
                .thenApply(response -> noted(caller, request.groupId(), response.errorCode(), response));
    }

    /** Describes share groups; one entry per id asked for. */
    public CompletableFuture<List<ShareGroupDescribeResponseData.DescribedGroup>> shareGroupDescribe(
            GroupRequestContext caller, List<String> groupIds) {
        return ask(service -> service.shareGroupDescribe(caller.asContext(), groupIds))
                .thenApply(found -> DistinctMembers.in(found, group -> group.members(), member -> member.memberId()));
    }

    /** Start offsets and lag of a share group, also one without members: those asked for, or all if the topics are null. */
    public CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describeShareGroupOffsets(
            GroupRequestContext caller, DescribeShareGroupOffsetsRequestGroup request) {
        return ask(service -> request.topics() == null
                        ? service.describeShareGroupAllOffsets(caller.asContext(), request)
                        : service.describeShareGroupOffsets(caller.asContext(), request))
                .thenCompose(group -> new ShareLag(shareGroups, request.groupId()).withoutDeletedRecords(group));
    }

    /** Sets start offsets of a share group without members, and creates the group if necessary. */
    public CompletableFuture<AlterShareGroupOffsetsResponseData> alterShareGroupOffsets(
            GroupRequestContext caller, AlterShareGroupOffsetsRequestData request) {
        return ask(service -> service.alterShareGroupOffsets(caller.asContext(), request.groupId(), request));
    }

    /** Removes topics from a share group without members. */
    public CompletableFuture<DeleteShareGroupOffsetsResponseData> deleteShareGroupOffsets(
            GroupRequestContext caller, DeleteShareGroupOffsetsRequestData request) {
        return ask(service -> service.deleteShareGroupOffsets(caller.asContext(), request));
    }

    /** Deletes empty groups with their offsets; one entry per id asked for. */
    public CompletableFuture<DeletableGroupResultCollection> deleteGroups(
            GroupRequestContext caller, List<String> groupIds) {
        return ask(service -> service.deleteGroups(caller.asContext(), groupIds, BufferSupplier.NO_CACHING));
    }
}
