package io.highwater.coordination.history;

import io.highwater.coordination.history.TrackedEpochGroup.Reconciliation;
import io.highwater.coordination.history.TrackedEpochGroup.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.apache.kafka.coordinator.group.modern.MemberState;
import org.jspecify.annotations.Nullable;

/** The groups of one partition of {@code __consumer_offsets}, and what its records mean for them. Guarded by itself. */
final class TrackedPartition {
    /** The types of record that are looked at. Offsets and target assignments, which are most of the bytes, are not. */
    private static final Set<Short> TYPES = Stream.of(
                    new GroupMetadataKey(),
                    new ConsumerGroupMetadataKey(),
                    new ConsumerGroupMemberMetadataKey(),
                    new ConsumerGroupCurrentMemberAssignmentKey(),
                    new ConsumerGroupRegularExpressionKey(),
                    new StreamsGroupMetadataKey(),
                    new StreamsGroupMemberMetadataKey(),
                    new StreamsGroupCurrentMemberAssignmentKey(),
                    new StreamsGroupTopologyKey(),
                    new ShareGroupMetadataKey(),
                    new ShareGroupMemberMetadataKey(),
                    new ShareGroupCurrentMemberAssignmentKey())
            .map(ApiMessage::apiKey)
            .collect(Collectors.toUnmodifiableSet());

    final Map<String, TrackedGroup> groups = new HashMap<>();

    private final TrackingContext context;

    /** The groups that the current batch has changed or deleted. */
    private final Set<String> touched = new HashSet<>();

    TrackedPartition(TrackingContext context) {
        this.context = context;
    }

    static boolean looksAt(short recordType) {
        return TYPES.contains(recordType);
    }

    /** @param isLoading whether the records are old ones, which make no events */
    synchronized void onRecords(List<CoordinatorRecord> records, boolean isLoading) {
        for (CoordinatorRecord record : records) {
            ApiMessage value = record.value() == null ? null : record.value().message();
            onClassic(record.key(), value, isLoading);
            onConsumer(record.key(), value, isLoading);
            onStreams(record.key(), value, isLoading);
            onShare(record.key(), value, isLoading);
        }
        for (String id : touched) {
            TrackedGroup group = groups.get(id);
            if (group instanceof TrackedEpochGroup changed) {
                changed.onBatchEnd();
            } else if (group == null && !isLoading) {
                context.events().forget(id);
            }
        }
        touched.clear();
    }

    synchronized void onLoaded(int nodeId) {
        groups.values().forEach(group -> group.onLoaded(nodeId));
    }

    /**
     * The group that a JoinGroup request is for; null if that is a consumer group with members, which takes classic
     * members too. An empty group of another kind becomes a classic one.
     */
    @Nullable
    TrackedClassicGroup classicToJoin(String id) {
        TrackedGroup group = groups.get(id);
        return group instanceof TrackedEpochGroup && !group.members.isEmpty() ? null : classic(id);
    }

    private TrackedClassicGroup classic(String id) {
        if (groups.get(id) instanceof TrackedClassicGroup known) {
            return known;
        }
        TrackedClassicGroup group = new TrackedClassicGroup(id, context);
        groups.put(id, group);
        return group;
    }

    private TrackedEpochGroup group(String id, GroupProtocol protocol) {
        touched.add(id);
        if (groups.get(id) instanceof TrackedEpochGroup known && known.protocol == protocol) {
            return known;
        }
        TrackedEpochGroup group = new TrackedEpochGroup(id, protocol, context);
        groups.put(id, group);
        return group;
    }

    /** A group that changes its protocol is deleted too, and may be known with the new one already. */
    private void delete(String id, GroupProtocol protocol) {
        TrackedGroup group = groups.get(id);
        if (group == null || group.protocol == protocol) {
            groups.remove(id);
            touched.add(id);
        }
    }

    private void removeMember(String id, String memberId) {
        if (groups.get(id) instanceof TrackedEpochGroup group) {
            touched.add(id);
            group.onMemberRemoved(memberId);
        }
    }

    private void onClassic(ApiMessage anyKey, @Nullable ApiMessage value, boolean isLoading) {
        if (anyKey instanceof GroupMetadataKey key) {
            if (value instanceof GroupMetadataValue group) {
                classic(key.group()).onRecord(group, isLoading);
            } else {
                delete(key.group(), GroupProtocol.CLASSIC);
            }
        }
    }

    private void onConsumer(ApiMessage anyKey, @Nullable ApiMessage value, boolean isLoading) {
        GroupProtocol protocol = GroupProtocol.CONSUMER;
        if (anyKey instanceof ConsumerGroupMetadataKey key) {
            if (value instanceof ConsumerGroupMetadataValue group) {
                group(key.groupId(), protocol).onEpoch(group.epoch(), group.metadataHash(), isLoading);
            } else {
                delete(key.groupId(), protocol);
            }
        } else if (anyKey instanceof ConsumerGroupMemberMetadataKey key) {
            if (value instanceof ConsumerGroupMemberMetadataValue member) {
                Subscription subscription = new Subscription(
                        member.clientId(),
                        member.clientHost(),
                        member.instanceId(),
                        member.rebalanceTimeoutMs(),
                        member.subscribedTopicNames(),
                        Objects.requireNonNullElse(member.subscribedTopicRegex(), ""));
                group(key.groupId(), protocol).onMember(key.memberId(), subscription);
            } else {
                removeMember(key.groupId(), key.memberId());
            }
        } else if (anyKey instanceof ConsumerGroupCurrentMemberAssignmentKey key
                && value instanceof ConsumerGroupCurrentMemberAssignmentValue now) {
            Reconciliation state = reconciliation(
                    now.state() == MemberState.STABLE.value(), now.state() == MemberState.UNREVOKED_PARTITIONS.value());
            group(key.groupId(), protocol).onAssignment(key.memberId(), now.memberEpoch(), state);
        } else if (anyKey instanceof ConsumerGroupRegularExpressionKey key) {
            if (value instanceof ConsumerGroupRegularExpressionValue resolved) {
                group(key.groupId(), protocol).onPatternResolved(key.regularExpression(), resolved.topics());
            } else if (groups.get(key.groupId()) instanceof TrackedEpochGroup group) {
                group.sharedTopics.remove(key.regularExpression());
            }
        }
    }

    private void onStreams(ApiMessage anyKey, @Nullable ApiMessage value, boolean isLoading) {
        GroupProtocol protocol = GroupProtocol.STREAMS;
        if (anyKey instanceof StreamsGroupMetadataKey key) {
            if (value instanceof StreamsGroupMetadataValue group) {
                group(key.groupId(), protocol).onEpoch(group.epoch(), group.metadataHash(), isLoading);
            } else {
                delete(key.groupId(), protocol);
            }
        } else if (anyKey instanceof StreamsGroupMemberMetadataKey key) {
            if (value instanceof StreamsGroupMemberMetadataValue member) {
                Subscription subscription = new Subscription(
                        member.clientId(),
                        member.clientHost(),
                        member.instanceId(),
                        member.rebalanceTimeoutMs(),
                        List.of(),
                        "");
                group(key.groupId(), protocol).onMember(key.memberId(), subscription);
            } else {
                removeMember(key.groupId(), key.memberId());
            }
        } else if (anyKey instanceof StreamsGroupCurrentMemberAssignmentKey key
                && value instanceof StreamsGroupCurrentMemberAssignmentValue now) {
            Reconciliation state = reconciliation(
                    now.state() == org.apache.kafka.coordinator.group.streams.MemberState.STABLE.value(),
                    now.state() == org.apache.kafka.coordinator.group.streams.MemberState.UNREVOKED_TASKS.value());
            group(key.groupId(), protocol).onAssignment(key.memberId(), now.memberEpoch(), state);
        } else if (anyKey instanceof StreamsGroupTopologyKey key
                && value instanceof StreamsGroupTopologyValue topology) {
            List<String> sources = new ArrayList<>();
            for (StreamsGroupTopologyValue.Subtopology each : topology.subtopologies()) {
                sources.addAll(each.sourceTopics());
                each.repartitionSourceTopics().forEach(topic -> sources.add(topic.name()));
            }
            group(key.groupId(), protocol).sharedTopics.put("topology", sources);
        }
    }

    private void onShare(ApiMessage anyKey, @Nullable ApiMessage value, boolean isLoading) {
        GroupProtocol protocol = GroupProtocol.SHARE;
        if (anyKey instanceof ShareGroupMetadataKey key) {
            if (value instanceof ShareGroupMetadataValue group) {
                group(key.groupId(), protocol).onEpoch(group.epoch(), group.metadataHash(), isLoading);
            } else {
                delete(key.groupId(), protocol);
            }
        } else if (anyKey instanceof ShareGroupMemberMetadataKey key) {
            if (value instanceof ShareGroupMemberMetadataValue member) {
                Subscription subscription = new Subscription(
                        member.clientId(), member.clientHost(), null, 0, member.subscribedTopicNames(), "");
                group(key.groupId(), protocol).onMember(key.memberId(), subscription);
            } else {
                removeMember(key.groupId(), key.memberId());
            }
        } else if (anyKey instanceof ShareGroupCurrentMemberAssignmentKey key
                && value instanceof ShareGroupCurrentMemberAssignmentValue now) {
            group(key.groupId(), protocol).onAssignment(key.memberId(), now.memberEpoch(), Reconciliation.DONE);
        }
    }

    private static Reconciliation reconciliation(boolean isStable, boolean isRevoking) {
        if (isStable) {
            return Reconciliation.DONE;
        }
        return isRevoking ? Reconciliation.REVOKING : Reconciliation.WAITING_FOR_OTHERS;
    }
}
