package io.highwater.coordination.group;

import io.highwater.coordination.pattern.PatternLimits;
import io.highwater.coordination.runtime.RecordWeight;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.jspecify.annotations.Nullable;

/**
 * What the records of {@code __consumer_offsets} become on the heap, with the copies in the history of groups and in the
 * count itself. A character counts twice, because one beyond Latin-1 doubles its whole string. Any thread.
 */
final class GroupWeights implements RecordWeight.Scale {
    /** In the target assignment, in a member's current one, and among the owners that the group looks up. */
    static final long PARTITION_BYTES = 250;

    static final long TASK_BYTES = 350;

    /** In the sets of a share group's coordinator. The share coordinator counts its state. */
    static final long SHARED_PARTITION_BYTES = 100;

    static final long MEMBER_BYTES = 1_000;

    /** With its entry in the count itself. */
    private static final long OFFSET_BYTES = 250;

    private static final long TEXT_IN_OFFSET_BYTES = 128;
    private static final long RECORD_BYTES = 250;
    private static final long TARGET_PARTITION_BYTES = 60;

    /** A name or a pair in a list, or the set of a topic's partitions. */
    private static final long ENTRY_BYTES = 150;

    /** In the maps of the group and of the coordinator. */
    private static final long SUBSCRIBED_TOPIC_BYTES = 700;

    private static final long SUBTOPOLOGY_BYTES = 1_000;

    // All patterns of a group are compiled at once, and each may match all topics.
    private static final long INSTRUCTION_BYTES = 100;
    private static final long MATCH_BYTES = 50;

    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();

    private volatile int topicsInCluster;

    void onTopics(int count) {
        topicsInCluster = count;
    }

    @Override
    public RecordWeight weigh(ByteBuffer key, ByteBuffer value) {
        short type = key.getShort(key.position());
        int keyBytes = key.remaining();
        if (type == CoordinatorRecordType.OFFSET_COMMIT.id()) {
            return RecordWeight.of(offsetBytes((long) keyBytes + value.remaining()));
        }
        if (type == CoordinatorRecordType.LEGACY_OFFSET_COMMIT.id()) {
            return RecordWeight.NONE; // its tombstone has another key
        }
        return weigh(keyBytes, SERDE.deserialize(key, value).value().message());
    }

    /** @param recordBytes of key and value */
    static long offsetBytes(long recordBytes) {
        return OFFSET_BYTES + 2 * Math.max(0, recordBytes - TEXT_IN_OFFSET_BYTES);
    }

    RecordWeight weigh(long keyBytes, ApiMessage value) {
        Map<String, Long> shared = new HashMap<>();
        long bytes = subscriptions(value, shared) + assignments(value) + rest(value, shared);
        return new RecordWeight(RECORD_BYTES + 2 * keyBytes + bytes, shared);
    }

    /** The name under which a share group's account has the partitions of a topic that have state. */
    static String sharedPartitionsOf(String topic) {
        return "state of " + topic;
    }

    /** For the coordinator's copy and the history's. */
    static long text(@Nullable String text) {
        return text == null ? 0 : 4L * text.length();
    }

    private long subscriptions(ApiMessage value, Map<String, Long> shared) {
        if (value instanceof ConsumerGroupMemberMetadataValue member) {
            String pattern = member.subscribedTopicRegex();
            if (pattern != null && !pattern.isEmpty()) {
                shared.put(
                        "pattern " + pattern,
                        INSTRUCTION_BYTES * PatternLimits.size(pattern) + MATCH_BYTES * topicsInCluster);
            }
            long classic = member.classicMemberMetadata() == null
                    ? 0
                    : sum(
                            member.classicMemberMetadata().supportedProtocols(),
                            protocol -> entry(protocol.name()) + protocol.metadata().length);
            return member(member.clientId(), member.instanceId(), member.rackId())
                    + text(pattern)
                    + classic
                    + topics(member.subscribedTopicNames(), shared);
        }
        if (value instanceof ShareGroupMemberMetadataValue member) {
            return member(member.clientId(), null, member.rackId()) + topics(member.subscribedTopicNames(), shared);
        }
        if (value instanceof StreamsGroupMemberMetadataValue member) {
            return member(member.clientId(), member.instanceId(), member.rackId())
                    + text(member.processId())
                    + (member.userEndpoint() == null
                            ? 0
                            : entry(member.userEndpoint().host()))
                    + sum(member.clientTags(), tag -> entry(tag.key()) + text(tag.value()));
        }
        return value instanceof ConsumerGroupRegularExpressionValue resolved
                ? sum(resolved.topics(), topic -> entry(topic) + SUBSCRIBED_TOPIC_BYTES)
                : 0;
    }

    private static long assignments(ApiMessage value) {
        long current = PARTITION_BYTES - TARGET_PARTITION_BYTES;
        if (value instanceof ConsumerGroupTargetAssignmentMemberValue target) {
            return sum(target.topicPartitions(), topic -> set(topic.partitions(), TARGET_PARTITION_BYTES));
        }
        if (value instanceof ConsumerGroupCurrentMemberAssignmentValue now) {
            return sum(now.assignedPartitions(), topic -> set(topic.partitions(), current))
                    + sum(now.partitionsPendingRevocation(), topic -> set(topic.partitions(), current));
        }
        if (value instanceof ShareGroupTargetAssignmentMemberValue target) {
            return sum(target.topicPartitions(), topic -> set(topic.partitions(), TARGET_PARTITION_BYTES));
        }
        if (value instanceof ShareGroupCurrentMemberAssignmentValue now) {
            return sum(now.assignedPartitions(), topic -> set(topic.partitions(), TARGET_PARTITION_BYTES));
        }
        if (value instanceof StreamsGroupTargetAssignmentMemberValue target) {
            return Stream.of(target.activeTasks(), target.standbyTasks(), target.warmupTasks())
                    .flatMap(List::stream)
                    .mapToLong(tasks -> text(tasks.subtopologyId()) + set(tasks.partitions(), TARGET_PARTITION_BYTES))
                    .sum();
        }
        if (value instanceof StreamsGroupCurrentMemberAssignmentValue now) {
            return Stream.of(
                            now.activeTasks(),
                            now.standbyTasks(),
                            now.warmupTasks(),
                            now.activeTasksPendingRevocation(),
                            now.standbyTasksPendingRevocation(),
                            now.warmupTasksPendingRevocation())
                    .flatMap(List::stream)
                    .mapToLong(tasks ->
                            text(tasks.subtopologyId()) + set(tasks.partitions(), TASK_BYTES - TARGET_PARTITION_BYTES))
                    .sum();
        }
        return 0;
    }

    private static long rest(ApiMessage value, Map<String, Long> shared) {
        if (value instanceof GroupMetadataValue classic) {
            return text(classic.protocolType())
                    + text(classic.protocol())
                    + sum(
                            classic.members(),
                            member -> member(member.clientId(), member.groupInstanceId(), member.memberId())
                                    + member.subscription().length
                                    + member.assignment().length);
        }
        if (value instanceof ShareGroupStatePartitionMetadataValue state) {
            Stream.concat(state.initializedTopics().stream(), state.initializingTopics().stream())
                    .forEach(topic -> shared.merge(
                            sharedPartitionsOf(topic.topicName()),
                            SHARED_PARTITION_BYTES * topic.partitions().size(),
                            Long::sum));
            return SUBSCRIBED_TOPIC_BYTES
                    * (shared.size() + (long) state.deletingTopics().size());
        }
        return value instanceof StreamsGroupTopologyValue topology
                ? sum(topology.subtopologies(), GroupWeights::subtopology)
                : 0;
    }

    private static long subtopology(StreamsGroupTopologyValue.Subtopology part) {
        Function<String, Long> topic = name -> entry(name) + SUBSCRIBED_TOPIC_BYTES;
        Function<StreamsGroupTopologyValue.TopicInfo, Long> internal = created -> topic.apply(created.name())
                + (created.topicConfigs() == null
                        ? 0
                        : sum(created.topicConfigs(), setting -> entry(setting.key()) + text(setting.value())));
        return SUBTOPOLOGY_BYTES
                + text(part.subtopologyId())
                + sum(part.sourceTopics(), topic)
                + sum(part.repartitionSinkTopics(), topic)
                + sum(part.repartitionSourceTopics(), internal)
                + sum(part.stateChangelogTopics(), internal)
                + sum(
                        part.copartitionGroups(),
                        group -> set(group.sourceTopics(), TARGET_PARTITION_BYTES)
                                + set(group.sourceTopicRegex(), TARGET_PARTITION_BYTES)
                                + set(group.repartitionSourceTopics(), TARGET_PARTITION_BYTES));
    }

    private static long member(String clientId, @Nullable String instanceId, @Nullable String other) {
        return MEMBER_BYTES + text(clientId) + text(instanceId) + text(other);
    }

    private static long topics(List<String> names, Map<String, Long> shared) {
        names.forEach(name -> shared.put(name, SUBSCRIBED_TOPIC_BYTES));
        return sum(names, GroupWeights::entry);
    }

    private static long entry(String name) {
        return ENTRY_BYTES + text(name);
    }

    private static long set(List<?> numbers, long bytesEach) {
        return ENTRY_BYTES + bytesEach * numbers.size();
    }

    private static <T> long sum(Collection<T> items, Function<T, Long> bytes) {
        return items.stream().mapToLong(bytes::apply).sum();
    }
}
