package io.highwater.broker.observe.status;

import static io.highwater.broker.observe.status.CoordinatedGroups.caller;

import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.text.Phrases;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Finds the members of groups, and their partitions. Each kind of group is described by an API of its own. */
final class GroupMembers {
    static final String SHARE = "share";

    private static final short CLASSIC_VERSION = 5;
    private static final short CONSUMER_VERSION = 0;
    private static final short STREAMS_VERSION = 0;
    private static final short SHARE_VERSION = 1;
    private static final int MAX_TOPIC_CHARS = 249;

    private GroupMembers() {}

    /** The members of one group. Their partitions are only read if they are wanted. */
    record Members(int count, Supplier<Stream<AssignedMember>> assigned) {
        private static <M> Members of(List<M> members, Function<M, AssignedMember> reader) {
            return new Members(members.size(), () -> members.stream().map(reader));
        }
    }

    /** By id; groups that cannot be described are missing. Never fails. */
    static CompletableFuture<Map<String, Members>> of(GroupCoordination groups, List<ListedGroup> listed) {
        Map<String, Members> found = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(
                        describe(
                                listed,
                                "classic",
                                ids -> groups.describeGroups(caller(ApiKeys.DESCRIBE_GROUPS, CLASSIC_VERSION), ids),
                                group -> found.put(group.groupId(), classic(group))),
                        describe(
                                listed,
                                "consumer",
                                ids -> groups.consumerGroupDescribe(
                                        caller(ApiKeys.CONSUMER_GROUP_DESCRIBE, CONSUMER_VERSION), ids),
                                group -> found.put(group.groupId(), consumer(group))),
                        describe(
                                listed,
                                "streams",
                                ids -> groups.streamsGroupDescribe(
                                        caller(ApiKeys.STREAMS_GROUP_DESCRIBE, STREAMS_VERSION), ids, false),
                                group -> found.put(group.groupId(), streams(group))),
                        describe(
                                listed,
                                SHARE,
                                ids -> groups.shareGroupDescribe(
                                        caller(ApiKeys.SHARE_GROUP_DESCRIBE, SHARE_VERSION), ids),
                                group -> found.put(group.groupId(), share(group))))
                .handle((done, failure) -> found);
    }

    private static <G> CompletableFuture<?> describe(
            List<ListedGroup> listed,
            String type,
            Function<List<String>, CompletableFuture<List<G>>> request,
            Consumer<G> onGroup) {
        List<String> ids = listed.stream()
                .filter(group -> group.groupType().equalsIgnoreCase(type))
                .map(ListedGroup::groupId)
                .toList();
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : request.apply(ids).thenAccept(described -> described.forEach(onGroup));
    }

    private static Members classic(DescribeGroupsResponseData.DescribedGroup group) {
        boolean isOfConsumers = group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        return Members.of(
                group.members(),
                each -> member(
                        each.memberId(),
                        each.clientId(),
                        each.clientHost(),
                        isOfConsumers ? decoded(each.memberAssignment()) : Stream.of()));
    }

    /**
     * The leader of the group has written these bytes, so they may be anything. Kafka's reader would put all topics into
     * a hash table, which takes seconds for some.
     */
    static Stream<PartitionName> decoded(byte[] assignment) {
        List<PartitionName> names = new ArrayList<>();
        try {
            ByteBuffer bytes = ByteBuffer.wrap(assignment).position(Short.BYTES); // after the version
            for (int topics = bytes.getInt(); topics > 0 && names.size() < CoordinatedGroups.MOST_OFFSETS; topics--) {
                int nameBytes = Short.toUnsignedInt(bytes.getShort());
                int nameAt = bytes.position();
                int count = Math.min(bytes.position(nameAt + nameBytes).getInt(), CoordinatedGroups.MOST_OFFSETS);
                if (count > 0) {
                    String topic = new String(
                            assignment, nameAt, Math.min(nameBytes, MAX_TOPIC_CHARS), StandardCharsets.UTF_8);
                    IntStream.range(0, count).forEach(each -> names.add(new PartitionName(topic, bytes.getInt())));
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException endsEarly) {
            // What was read so far counts, so that it uses up the room of the answer.
        }
        return names.stream();
    }

    private static Members consumer(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        return Members.of(
                group.members(),
                each -> member(
                        each.memberId(),
                        each.clientId(),
                        each.clientHost(),
                        each.assignment().topicPartitions().stream()
                                .flatMap(topic -> names(topic.topicName(), topic.partitions()))));
    }

    private static Members share(ShareGroupDescribeResponseData.DescribedGroup group) {
        return Members.of(
                group.members(),
                each -> member(
                        each.memberId(),
                        each.clientId(),
                        each.clientHost(),
                        each.assignment().topicPartitions().stream()
                                .flatMap(topic -> names(topic.topicName(), topic.partitions()))));
    }

    /** A task reads one partition of each source topic of its subtopology. */
    private static Members streams(StreamsGroupDescribeResponseData.DescribedGroup group) {
        Map<String, List<String>> sources = new HashMap<>();
        if (group.topology() != null && group.topology().subtopologies() != null) {
            for (var each : group.topology().subtopologies()) {
                List<String> topics = new ArrayList<>(each.sourceTopics());
                each.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
                sources.put(each.subtopologyId(), topics);
            }
        }
        return Members.of(
                group.members(),
                each -> member(
                        each.memberId(),
                        each.clientId(),
                        each.clientHost(),
                        each.assignment().activeTasks().stream()
                                .flatMap(tasks -> sources.getOrDefault(tasks.subtopologyId(), List.of()).stream()
                                        .flatMap(topic -> names(topic, tasks.partitions())))));
    }

    private static Stream<PartitionName> names(String topic, List<Integer> partitions) {
        return partitions.stream().map(index -> new PartitionName(topic, index));
    }

    /** @param host as Java prints an address, with a slash */
    private static AssignedMember member(String id, String clientId, String host, Stream<PartitionName> partitions) {
        return new AssignedMember(
                new GroupMember(Phrases.cut(id), Phrases.cut(clientId), host.substring(host.lastIndexOf('/') + 1)),
                partitions.limit(CoordinatedGroups.MOST_OFFSETS).sorted().toList());
    }
}
