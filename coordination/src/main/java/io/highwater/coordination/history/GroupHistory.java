package io.highwater.coordination.history;

import io.highwater.coordination.runtime.StateTopic;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the groups of this coordinator. A request is seen before the coordinator gets it, and a response before the
 * client does. Events stay when a group moves to another coordinator, and go when it is deleted. Any thread.
 */
public final class GroupHistory {
    private static final Logger LOG = LoggerFactory.getLogger(GroupHistory.class);

    /** More groups that expire at once in one partition get no event. */
    private static final int MAX_EXPIRED_GROUPS = 100;

    private final int nodeId;
    private final TrackingContext context;
    private final Map<Integer, TrackedPartition> partitions = new ConcurrentHashMap<>();
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private volatile @Nullable TopicsImage topics;

    /** Of {@code __consumer_offsets}. */
    private volatile int partitionCount = 1;

    /** Knows no group yet. */
    public GroupHistory(int nodeId) {
        this(nodeId, Clock.SYSTEM::monotonicMs, Clock.SYSTEM::wallMs);
    }

    GroupHistory(int nodeId, LongSupplier monotonicMs, LongSupplier wallMs) {
        this.nodeId = nodeId;
        this.context = new TrackingContext(new GroupEventLog(), this::partitionsOf, monotonicMs, wallMs);
    }

    // -- queries

    /** What has happened. */
    public GroupEventLog events() {
        return context.events();
    }

    /** What a group does now; null if it is not coordinated here, or has never had members. */
    public @Nullable GroupProgress progress(String groupId) {
        TrackedPartition partition = partitionOf(groupId);
        if (partition == null) {
            return null;
        }
        synchronized (partition) {
            TrackedGroup group = partition.groups.get(groupId);
            return group == null ? null : group.progress();
        }
    }

    /** By member id, as {@link MemberName} has it. Empty if the group is not coordinated here. */
    public Map<String, MemberTopics> subscriptions(String groupId) {
        Map<String, MemberTopics> found = new HashMap<>();
        with(
                groupId,
                group -> group.members
                        .values()
                        .forEach(member ->
                                found.put(member.name.memberId(), new MemberTopics(member.topics, member.pattern))));
        return found;
    }

    /** Whether a client has just been told to wait for offsets that an open transaction is about to change. */
    public boolean hasUnstableOffsets(String groupId) {
        AtomicBoolean found = new AtomicBoolean();
        with(groupId, group -> found.set(group.hasUnstableOffsets()));
        return found.get();
    }

    /** The time since the last cause of a rebalance in a group; the largest value if none is known. */
    public long msSinceChange(String groupId) {
        AtomicLong found = new AtomicLong(Long.MAX_VALUE);
        with(groupId, group -> found.set(group.msSinceChange()));
        return found.get();
    }

    /** How long the oldest running rebalance has taken; 0 if none runs. */
    public long oldestRebalanceMs() {
        long oldestMs = 0;
        for (TrackedPartition partition : partitions.values()) {
            synchronized (partition) {
                for (TrackedGroup group : partition.groups.values()) {
                    oldestMs = Math.max(oldestMs, group.rebalancingMs());
                }
            }
        }
        return oldestMs;
    }

    // -- the coordinator's state

    /** The same loader, whose records are seen here too. */
    public CoordinatorLoader<CoordinatorRecord> observe(
            CoordinatorLoader<CoordinatorRecord> loader, int statePartitions) {
        partitionCount = statePartitions;
        return new ObservedLoader(loader, this);
    }

    /** The same writer, whose records are seen here too. */
    public PartitionWriter observe(PartitionWriter writer) {
        return new ObservedWriter(writer, this);
    }

    /** Called before the coordinator gets these topics. */
    public void onTopics(TopicsImage newTopics) {
        topics = newTopics;
    }

    /** This broker no longer coordinates the groups of a partition. */
    public void onUnloaded(int partition) {
        partitions.remove(partition);
    }

    /** Each load has state of its own, so that one of an earlier term changes nothing. */
    TrackedPartition onLoadStarted(int partition) {
        TrackedPartition fresh = new TrackedPartition(context);
        partitions.put(partition, fresh);
        return fresh;
    }

    void onLoaded(TrackedPartition partition) {
        guarded(() -> partition.onLoaded(nodeId));
    }

    void onWritten(int partition, Supplier<List<CoordinatorRecord>> written) {
        guarded(() -> {
            List<CoordinatorRecord> records = written.get();
            TrackedPartition tracked = records.isEmpty() ? null : partitions.get(partition);
            if (tracked != null) {
                tracked.onRecords(records, false);
            }
        });
    }

    /** The coordinator has written these tombstones for offsets and groups that were not used. */
    public void onExpired(List<CoordinatorRecord> tombstones, long retentionMs) {
        Map<String, Set<String>> topicsByGroup = new HashMap<>();
        for (CoordinatorRecord each : tombstones) {
            if (each.key() instanceof OffsetCommitKey key) {
                topicsByGroup
                        .computeIfAbsent(key.group(), group -> new TreeSet<>())
                        .add(Phrases.quoted(key.topic()));
            }
        }
        topicsByGroup.entrySet().stream()
                .limit(MAX_EXPIRED_GROUPS)
                .forEach(each -> events().add(new GroupEvent(
                        context.wallMs().getAsLong(),
                        each.getKey(),
                        false,
                        GroupCause.OFFSETS_EXPIRED,
                        null,
                        -1,
                        "its offsets in " + Phrases.list(each.getValue())
                                + " expired, because it had not used them for offsets.retention.minutes ("
                                + Phrases.duration(retentionMs)
                                + "). Without an offset, a consumer follows its auto.offset.reset")));
    }

    // -- requests

    /** A JoinGroup request, which {@code send} passes to the coordinator. */
    public CompletableFuture<JoinGroupResponseData> join(
            JoinGroupRequestData request,
            short version,
            String clientId,
            InetAddress address,
            int correlationId,
            Supplier<CompletableFuture<JoinGroupResponseData>> send) {
        TrackedPartition partition = partitionOf(request.groupId());
        boolean onlyAsksForId =
                request.memberId().isEmpty() && JoinGroupRequest.requiresKnownMemberId(request, version);
        if (partition == null || onlyAsksForId) {
            return send.get();
        }
        CompletableFuture<@Nullable JoinGroupResponseData> answered = new CompletableFuture<>();
        locked(partition, () -> {
            TrackedClassicGroup group = partition.classicToJoin(request.groupId());
            if (group != null) {
                TrackedMember member = group.onJoin(request, clientId, address.getHostAddress(), correlationId);
                var unused = answered.thenAccept(response -> locked(partition, () -> {
                    group.onJoinResponse(member, response);
                    if (!group.exists()) {
                        partition.groups.remove(request.groupId(), group);
                    }
                }));
            }
        });
        return send.get().whenComplete((response, failure) -> answered.complete(response));
    }

    /** A SyncGroup request, which {@code send} passes to the coordinator. */
    public CompletableFuture<SyncGroupResponseData> sync(
            SyncGroupRequestData request, Supplier<CompletableFuture<SyncGroupResponseData>> send) {
        onContact(request.groupId(), request.memberId());
        return send.get().thenApply(response -> {
            onContact(request.groupId(), request.memberId());
            onClassicResponse(request.groupId(), request.memberId(), request.generationId(), response.errorCode());
            return response;
        });
    }

    /** A Heartbeat request, which {@code send} passes to the coordinator. */
    public CompletableFuture<HeartbeatResponseData> heartbeat(
            HeartbeatRequestData request, Supplier<CompletableFuture<HeartbeatResponseData>> send) {
        onContact(request.groupId(), request.memberId());
        return send.get().thenApply(response -> {
            onClassicResponse(request.groupId(), request.memberId(), request.generationId(), response.errorCode());
            return response;
        });
    }

    /** A LeaveGroup request. */
    public void onLeave(LeaveGroupRequestData request, int correlationId) {
        with(request.groupId(), group -> {
            // A request may name far more members than there are, and each instance id costs a search.
            for (LeaveGroupRequestData.MemberIdentity each :
                    request.members().subList(0, Math.min(request.members().size(), group.members.size()))) {
                TrackedMember member = group.find(each.memberId(), each.groupInstanceId());
                if (member != null && (each.groupInstanceId() == null || member.isInstance(each.groupInstanceId()))) {
                    group.onLeave(member, Objects.requireNonNullElse(each.reason(), ""), correlationId);
                }
            }
        });
    }

    /** The heartbeat of a consumer, streams or share group. Members leave with a negative epoch. */
    public void onEpochHeartbeat(String groupId, String memberId, int memberEpoch) {
        if (memberEpoch >= 0) {
            onContact(groupId, memberId);
            return;
        }
        with(groupId, group -> {
            TrackedMember member = group.members.get(memberId);
            if (member != null && group instanceof TrackedEpochGroup) {
                group.onLeave(member, "", Integer.MAX_VALUE);
            }
        });
    }

    /** The response to a heartbeat of a streams group, whose status says why the group cannot work. */
    public void onStreamsResponse(String groupId, StreamsGroupHeartbeatResponseData response) {
        if (response.errorCode() != Errors.NONE.code() || response.memberEpoch() < 0 || response.status() == null) {
            return;
        }
        String status = response.status().stream()
                .filter(each -> each.statusCode() != StreamsGroupHeartbeatResponse.Status.ASSIGNMENT_DELAYED.code())
                .findFirst()
                .map(each -> Phrases.quoted(each.statusDetail()))
                .orElse(null);
        with(groupId, group -> {
            if (group instanceof TrackedEpochGroup streams) {
                streams.onStatus(status);
            }
        });
    }

    /** The error of a response to a member, or to a client that wants to become one. */
    public void onError(String groupId, String clientId, InetAddress address, short errorCode) {
        Errors error = Errors.forCode(errorCode);
        if (MemberErrors.reason(error) != null) {
            with(groupId, group -> group.onRefused(new MemberName("", clientId, address.getHostAddress()), error));
        }
    }

    /** A fetch of offsets was refused because of an open transaction. */
    public void onUnstableOffsets(String groupId) {
        with(groupId, TrackedGroup::onUnstableOffsets);
    }

    // -- steps

    private void onContact(String groupId, String memberId) {
        with(groupId, group -> group.onContact(memberId));
    }

    private void onClassicResponse(String groupId, String memberId, int generation, short errorCode) {
        if (errorCode == Errors.REBALANCE_IN_PROGRESS.code()) {
            with(groupId, group -> {
                if (group instanceof TrackedClassicGroup classic) {
                    classic.onToldToJoin(memberId, generation);
                }
            });
        }
    }

    private void with(String groupId, Consumer<TrackedGroup> step) {
        TrackedPartition partition = partitionOf(groupId);
        if (partition != null) {
            locked(partition, () -> {
                TrackedGroup group = partition.groups.get(groupId);
                if (group != null) {
                    step.accept(group);
                }
            });
        }
    }

    private void locked(TrackedPartition partition, Runnable step) {
        synchronized (partition) {
            guarded(step);
        }
    }

    /** A fault of the observer must not reach the coordinator or its clients. */
    void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            if (hasFailed.compareAndSet(false, true)) {
                LOG.error("The causes of rebalances may be incomplete. Groups are not affected", e);
            } else {
                LOG.debug("The causes of rebalances may be incomplete", e);
            }
        }
    }

    private @Nullable TrackedPartition partitionOf(String groupId) {
        return partitions.get(StateTopic.partitionFor(groupId, partitionCount));
    }

    private int partitionsOf(String topic) {
        TopicsImage now = topics;
        TopicImage found = now == null ? null : now.getTopic(topic);
        return found == null ? 0 : found.partitions().size();
    }
}
