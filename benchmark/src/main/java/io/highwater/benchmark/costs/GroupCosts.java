package io.highwater.benchmark.costs;

import static io.highwater.benchmark.costs.CostClient.numbered;
import static io.highwater.benchmark.costs.CostRequests.TIMEOUT_MS;
import static io.highwater.benchmark.costs.CostRequests.byPartition;
import static io.highwater.benchmark.costs.CostRequests.commit;
import static io.highwater.benchmark.costs.CostRequests.map;
import static io.highwater.benchmark.costs.CostRequests.offsetsOf;
import static io.highwater.benchmark.costs.CostRequests.produce;
import static io.highwater.benchmark.costs.CostRequests.records;
import static io.highwater.benchmark.costs.CostStage.GROUPS;
import static io.highwater.benchmark.costs.CostStage.TWO_NODES;
import static io.highwater.benchmark.costs.Operation.prepared;
import static io.highwater.benchmark.costs.Operation.repeated;
import static io.highwater.benchmark.costs.PartitionCosts.commitAll;
import static io.highwater.benchmark.load.MeasuredLoad.expect;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LEAVE_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import io.highwater.benchmark.costs.CostClient.Topic;
import io.highwater.benchmark.costs.CostConnection.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.utils.Utils;

/** The rows of groups of all kinds. */
final class GroupCosts {
    private static final int PARTITIONS = 100;
    private static final int SHARE_BATCH_RECORDS = 100;
    private static final int LEAVING_EPOCH = -1;

    static final List<Cost> ROWS = List.of(
            GROUPS.row(
                    "classic-group",
                    "%s members of a classic group join, sync and leave",
                    30,
                    GroupCosts::classic,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP),
            members(
                    "consumer",
                    GroupCosts::consumerHeartbeat,
                    groups -> new ConsumerGroupDescribeRequestData().setGroupIds(groups),
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE),
            members(
                    "share",
                    GroupCosts::shareHeartbeat,
                    groups -> new ShareGroupDescribeRequestData().setGroupIds(groups),
                    SHARE_GROUP_HEARTBEAT,
                    SHARE_GROUP_DESCRIBE),
            members(
                    "streams",
                    GroupCosts::streamsHeartbeat,
                    groups -> new StreamsGroupDescribeRequestData().setGroupIds(groups),
                    STREAMS_GROUP_HEARTBEAT,
                    STREAMS_GROUP_DESCRIBE),
            GROUPS.row(
                    "share-fetch",
                    "fetch and acknowledge %s records in a share group",
                    1000,
                    GroupCosts::shareFetch,
                    SHARE_FETCH,
                    SHARE_ACKNOWLEDGE),
            GROUPS.row(
                    "share-offsets",
                    "set, list and delete %s offsets of a share group",
                    10,
                    GroupCosts::shareOffsets,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS),
            many(
                    "find-coordinators",
                    "FindCoordinator",
                    groups -> new FindCoordinatorRequestData().setCoordinatorKeys(groups),
                    FIND_COORDINATOR),
            many("list-groups", "ListGroups", groups -> new ListGroupsRequestData(), LIST_GROUPS),
            many(
                    "describe-groups",
                    "DescribeGroups",
                    groups -> new DescribeGroupsRequestData().setGroups(groups),
                    DESCRIBE_GROUPS),
            many("offsets-of-groups", "OffsetFetch", CostRequests::offsetsOf, OFFSET_FETCH),
            GROUPS.row("delete-groups", "delete %s groups", 200, GroupCosts::deleteGroups, DELETE_GROUPS),
            TWO_NODES.row("load-groups", "a new coordinator loads %s offsets", 10_000, GroupCosts::load));

    /** Sends a heartbeat, and returns the member's next epoch. */
    private interface Heartbeat {
        int send(CostClient client, Topic topic, String member, int epoch) throws Exception;
    }

    private GroupCosts() {}

    private static Cost many(String name, String api, Function<List<String>, ApiMessage> request, ApiKeys key) {
        return GROUPS.row(
                name,
                api + " of %s groups",
                500,
                (client, count) -> {
                    for (int group : client.missing("groups", count)) {
                        commitAll(client, "group-" + group, onePartition(client));
                    }
                    return client.asking(request.apply(numbered(count, group -> "group-" + group)));
                },
                key);
    }

    private static List<Topic> onePartition(CostClient client) throws Exception {
        Topic topic = client.shared(PARTITIONS).get(0);
        return List.of(new Topic(topic.name(), topic.id(), 1));
    }

    private static Operation deleteGroups(CostClient client, int count) throws Exception {
        List<String> groups = numbered(count, group -> "deleted-" + group);
        List<Topic> topics = onePartition(client);
        client.coordinator(CoordinatorType.GROUP, groups.get(0));
        return prepared(
                client.asking(groups.stream()
                                .map(group -> commit(group, topics))
                                .toArray(ApiMessage[]::new))
                        .run(),
                client.asking(new DeleteGroupsRequestData().setGroupsNames(groups))
                        .run());
    }

    private static Operation load(CostClient client, int offsets) throws Exception {
        List<Topic> topics = client.shared(PARTITIONS);
        Topic first = topics.get(0);
        for (int group : client.missing("groups", Math.max(1, offsets / first.partitions()))) {
            commitAll(client, "group-" + group, topics);
        }
        return loading(client, CoordinatorType.GROUP, "__consumer_offsets", offsetsOf(List.of("group-0")));
    }

    /** Moves the only partition of a coordinator's topic to the other node, and waits until that node answers. */
    static Operation loading(CostClient client, CoordinatorType type, String topic, ApiMessage question)
            throws Exception {
        Topic log = client.described(topic);
        var leader = new AtomicInteger(client.coordinator(type, "any"));
        return repeated(() -> {
            LogCosts.elect(client, log, leader.updateAndGet(LogCosts::other));
            client.node(leader.get()).ask(question);
        });
    }

    /** The first member joins alone. The others then get their ids, so the next rebalance waits for all of them. */
    private static Operation classic(CostClient client, int size) throws Exception {
        String group = "classic";
        Topic topic = client.shared(PARTITIONS).get(0);
        client.coordinator(CoordinatorType.GROUP, group);
        client.ask(offsetsOf(List.of(group)));
        List<CostConnection> members = new ArrayList<>();
        while (members.size() < size) {
            members.add(client.connect(1));
        }
        byte[] assignment = Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(List.of())));
        return repeated(() -> {
            List<String> ids = new ArrayList<>();
            for (CostConnection member : members) {
                Request request = Request.of(join(group, "", topic, 0));
                member.send(request);
                ids.add(((JoinGroupResponse) member.receive(request, Errors.MEMBER_ID_REQUIRED))
                        .data()
                        .memberId());
                if (ids.size() == 1) {
                    member.ask(join(group, ids.get(0), topic, 0));
                }
            }
            int generation = ((JoinGroupResponse) together(members, index -> join(group, ids.get(index), topic, 1)))
                    .data()
                    .generationId();
            var assignments = map(
                    ids, id -> new SyncGroupRequestAssignment().setMemberId(id).setAssignment(assignment));
            together(
                    members,
                    index -> new SyncGroupRequestData()
                            .setGroupId(group)
                            .setMemberId(ids.get(index))
                            .setGenerationId(generation)
                            .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                            .setProtocolName("range")
                            .setAssignments(index == 0 ? assignments : List.of()));
            together(
                    members,
                    index -> new HeartbeatRequestData()
                            .setGroupId(group)
                            .setMemberId(ids.get(index))
                            .setGenerationId(generation));
            client.ask(new LeaveGroupRequestData()
                    .setGroupId(group)
                    .setMembers(map(ids, id -> new MemberIdentity().setMemberId(id))));
        });
    }

    /** A member that joins again starts a rebalance only if its user data have changed. */
    private static JoinGroupRequestData join(String group, String member, Topic topic, int userData) {
        var subscription = new Subscription(List.of(topic.name()), ByteBuffer.wrap(new byte[] {(byte) userData}));
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS);
        request.protocols()
                .add(new JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription))));
        return request;
    }

    /** All members send before any waits. Returns the response to the first. */
    private static AbstractResponse together(List<CostConnection> members, IntFunction<ApiMessage> body)
            throws Exception {
        List<Request> requests = numbered(members.size(), index -> Request.of(body.apply(index)));
        for (int index = 0; index < members.size(); index++) {
            members.get(index).send(requests.get(index));
        }
        for (int index = 1; index < members.size(); index++) {
            members.get(index).receive(requests.get(index));
        }
        return members.get(0).receive(requests.get(0));
    }

    /** The group has the name of its kind. */
    private static Cost members(
            String kind, Heartbeat heartbeat, Function<List<String>, ApiMessage> describe, ApiKeys... apis) {
        return GROUPS.row(
                kind + "-group",
                "%s members of a " + kind + " group join, are described and leave",
                20,
                (client, size) -> {
                    Topic topic = client.shared(PARTITIONS).get(0);
                    client.coordinator(CoordinatorType.GROUP, kind);
                    return repeated(() -> {
                        List<String> members =
                                numbered(size, index -> Uuid.randomUuid().toString());
                        List<Integer> epochs = new ArrayList<>();
                        for (String member : members) {
                            epochs.add(heartbeat.send(client, topic, member, 0));
                        }
                        for (int index = 0; index < size; index++) {
                            heartbeat.send(client, topic, members.get(index), epochs.get(index));
                        }
                        client.ask(describe.apply(List.of(kind)));
                        for (String member : members) {
                            heartbeat.send(client, topic, member, LEAVING_EPOCH);
                        }
                    });
                },
                apis);
    }

    private static int consumerHeartbeat(CostClient client, Topic topic, String member, int epoch) throws Exception {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("consumer")
                .setMemberId(member)
                .setMemberEpoch(epoch);
        if (epoch == 0) {
            request.setRebalanceTimeoutMs(TIMEOUT_MS)
                    .setSubscribedTopicNames(List.of(topic.name()))
                    .setTopicPartitions(List.of());
        }
        return ((ConsumerGroupHeartbeatResponse) client.ask(request)).data().memberEpoch();
    }

    private static int shareHeartbeat(CostClient client, Topic topic, String member, int epoch) throws Exception {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId("share")
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setSubscribedTopicNames(epoch == 0 ? List.of(topic.name()) : null);
        return ((ShareGroupHeartbeatResponse) client.ask(request)).data().memberEpoch();
    }

    private static int streamsHeartbeat(CostClient client, Topic topic, String member, int epoch) throws Exception {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId("streams")
                .setMemberId(member)
                .setMemberEpoch(epoch);
        if (epoch == 0) {
            var reading = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(topic.name()));
            request.setRebalanceTimeoutMs(TIMEOUT_MS)
                    .setProcessId(member)
                    .setTopology(new Topology().setSubtopologies(List.of(reading)))
                    .setActiveTasks(List.of())
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(List.of());
        }
        return ((StreamsGroupHeartbeatResponse) client.ask(request)).data().memberEpoch();
    }

    private static Operation shareOffsets(CostClient client, int partitions) throws Exception {
        String group = "share-offsets";
        Topic topic = client.topic(partitions, Map.of());
        return repeated(() -> {
            client.admin()
                    .alterShareGroupOffsets(group, byPartition(topic, 0L))
                    .all()
                    .get();
            var listed = client.admin().listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
            expect(
                    "offsets",
                    partitions,
                    listed.partitionsToOffsetInfo(group).get().size());
            client.admin()
                    .deleteShareGroupOffsets(group, Set.of(topic.name()))
                    .all()
                    .get();
        });
    }

    /** One member takes batches and accepts them, in one session. */
    private static Operation shareFetch(CostClient client, int count) throws Exception {
        Topic topic = client.topic(1, Map.of());
        String member = Uuid.randomUuid().toString();
        client.admin()
                .alterShareGroupOffsets(topic.name(), byPartition(topic, 0L))
                .all()
                .get();
        var fetch = new ShareFetchRequestData()
                .setGroupId(topic.name())
                .setMemberId(member)
                .setMaxWaitMs(TIMEOUT_MS)
                .setMinBytes(1)
                .setMaxRecords(5 * SHARE_BATCH_RECORDS)
                .setBatchSize(5 * SHARE_BATCH_RECORDS);
        var fetched = new ShareFetchRequestData.FetchTopic().setTopicId(topic.id());
        fetched.partitions().add(new ShareFetchRequestData.FetchPartition());
        fetch.topics().add(fetched);
        var partition = new AcknowledgePartition();
        var accepted = new AcknowledgeTopic().setTopicId(topic.id());
        accepted.partitions().add(partition);
        var accept = new ShareAcknowledgeRequestData().setGroupId(topic.name()).setMemberId(member);
        accept.topics().add(accepted);
        var epoch = new AtomicInteger();
        int batches = Math.max(1, count / SHARE_BATCH_RECORDS);
        var batch = produce(
                List.of(topic), MemoryRecords.withRecords(Compression.NONE, records(0, SHARE_BATCH_RECORDS, 100)));
        return prepared(
                client.asking(Collections.nCopies(batches, batch).toArray(ApiMessage[]::new))
                        .run(),
                () -> {
                    for (long left = (long) batches * SHARE_BATCH_RECORDS; left > 0; ) {
                        var response =
                                (ShareFetchResponse) client.ask(fetch.setShareSessionEpoch(epoch.getAndIncrement()));
                        var acquired = response.data().responses().stream()
                                .flatMap(each -> each.partitions().stream())
                                .flatMap(each -> each.acquiredRecords().stream())
                                .toList();
                        partition.setAcknowledgementBatches(map(
                                acquired,
                                range -> new AcknowledgementBatch()
                                        .setFirstOffset(range.firstOffset())
                                        .setLastOffset(range.lastOffset())
                                        .setAcknowledgeTypes(List.of(AcknowledgeType.ACCEPT.id))));
                        if (!acquired.isEmpty()) {
                            client.ask(accept.setShareSessionEpoch(epoch.getAndIncrement()));
                        }
                        left -= acquired.stream()
                                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                                .sum();
                    }
                });
    }
}
