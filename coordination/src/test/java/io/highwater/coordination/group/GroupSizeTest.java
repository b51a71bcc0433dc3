package io.highwater.coordination.group;

import static io.highwater.coordination.group.GroupClient.await;
import static io.highwater.coordination.group.GroupClient.caller;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.coordination.runtime.StateRoom.Need;
import io.highwater.coordination.share.ShareCoordination;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What groups add to the state is counted, foreseen, and given back. */
class GroupSizeTest extends GroupsFixture {
    private static final int LONG = 4_000;
    private static final Uuid LATER = Uuid.fromString("mJ0cYl1xRFSPL3AumyKPRA");

    static Stream<Named<Function<String, ApiMessage>>> texts() {
        return Stream.of(
                Named.of("group of an offset", text -> commit(text, "")),
                Named.of("metadata of an offset", text -> commit("g", text)),
                Named.of("classic group", text -> join("p", "").setGroupId(text)),
                Named.of("classic instance", text -> join("p", "").setGroupInstanceId(text)),
                Named.of("classic protocol", text -> join(text, "")),
                Named.of("classic metadata", text -> join("p", text)),
                Named.of("consumer group", text -> consumer().setGroupId(text)),
                Named.of("consumer member", text -> consumer().setMemberId(text)),
                Named.of("consumer instance", text -> consumer().setInstanceId(text)),
                Named.of("consumer rack", text -> consumer().setRackId(text)),
                Named.of("consumer topic", text -> consumer().setSubscribedTopicNames(List.of(text))),
                Named.of("consumer pattern", text -> consumer().setSubscribedTopicRegex("[" + text + "]")),
                Named.of("share group", text -> share("missing").setGroupId(text)),
                Named.of("share member", text -> share("missing").setMemberId(text)),
                Named.of("share rack", text -> share("missing").setRackId(text)),
                Named.of("share topic", GroupSizeTest::share),
                Named.of("streams group", text -> streams(part("0")).setGroupId(text)),
                Named.of("streams process", text -> streams(part("0")).setProcessId(text)),
                Named.of("streams host", text -> streams(part("0")).setUserEndpoint(new Endpoint().setHost(text))),
                Named.of("streams tag", text -> streams(part("0")).setClientTags(List.of(pair(text)))),
                Named.of("streams subtopology", text -> streams(part(text))),
                Named.of(
                        "streams setting",
                        text -> streams(part("0")
                                .setStateChangelogTopics(
                                        List.of(new TopicInfo().setName("log").setTopicConfigs(List.of(pair(text))))))),
                Named.of(
                        "streams task offset",
                        text -> streams(part("0")).setTaskOffsets(List.of(new TaskOffset().setSubtopologyId(text)))));
    }

    @ParameterizedTest
    @MethodSource("texts")
    void aTextIsForeseenAndCountedAtItsSize(Function<String, ApiMessage> withText) {
        GroupCoordination groups = leader(1);
        ApiMessage request = withText.apply("x".repeat(LONG));
        long usual = demand(groups, withText.apply("x")).bytes();
        long foreseen = demand(groups, request).bytes();

        assertThat(send(groups, request)).isIn(Errors.NONE, Errors.MEMBER_ID_REQUIRED);

        assertThat(foreseen).isGreaterThan(usual + LONG * 9 / 10);
        assertThat(groups.stateBytes()).isBetween(foreseen / 4, foreseen * 4).isGreaterThan(LONG);
        assertThat(demand(groups, request).need()).isNotEqualTo(Need.NEW);
        if (!(request instanceof JoinGroupRequestData)) { // that is another new member
            assertThat(demand(groups, request).bytes()).as("the same again").isZero();
        }
    }

    @Test
    void theAssignmentsOfAClassicGroupAreForeseen() {
        var assignment = new SyncGroupRequestData.SyncGroupRequestAssignment().setAssignment(new byte[LONG]);
        var sync = new SyncGroupRequestData().setGroupId("g").setAssignments(List.of(assignment));

        assertThat(demand(leader(1), sync).bytes()).isEqualTo(LONG);
    }

    @Test
    void theCountFollowsAGroupToItsNextCoordinatorAndEndsWithIt() {
        GroupCoordination first = leader(1);
        send(first, consumer());
        send(first, streams(part("0")).setGroupId("streams"));
        send(first, commit("offsets", "note"));
        long bytes = first.stateBytes();

        first.onResignation(0, OptionalInt.of(2));
        GroupCoordination next = leader(2);
        assertThat(List.of(first.stateBytes(), next.stateBytes())).containsExactly(0L, bytes);

        send(next, consumer().setMemberEpoch(-1));
        send(
                next,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("streams")
                        .setMemberId("m")
                        .setMemberEpoch(-1));
        assertThat(List.of("g", "streams", "offsets"))
                .allMatch(id -> new GroupClient(next, id).delete() == Errors.NONE);
        assertThat(next.stateBytes()).isZero();
    }

    @Test
    void aDeletedStreamsGroupLeavesNoNameOfItsTopics() {
        GroupCoordination groups = leader(1);
        WeakReference<String> topic = joinWithAnotherTopic(groups);
        send(
                groups,
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId("g")
                        .setMemberId("m")
                        .setMemberEpoch(-1));

        assertThat(new GroupClient(groups, "g").delete()).isEqualTo(Errors.NONE);

        Awaitility.await().until(() -> {
            System.gc();
            return topic.get() == null;
        });
    }

    private static WeakReference<String> joinWithAnotherTopic(GroupCoordination groups) {
        String topic = "x".repeat(100);
        assertThat(send(groups, streams(part("0").setSourceTopics(List.of(topic)))))
                .isEqualTo(Errors.NONE);
        return new WeakReference<>(topic);
    }

    @Test
    void offsetsOfTransactionsCountUntilTheyAreAborted() {
        GroupCoordination first = leader(1);
        send(first, commit("g", ""));
        long offsetBytes = first.stateBytes();
        Record commit = logs.records(0).get(0);
        logs.write(0, transactional(5, commit));
        logs.write(0, transactional(6, commit));
        assertThat(leader(2).stateBytes()).isEqualTo(3 * offsetBytes);

        logs.write(0, marker(5, ControlRecordType.ABORT));
        logs.write(0, marker(6, ControlRecordType.COMMIT));

        assertThat(leader(3).stateBytes()).isEqualTo(offsetBytes);
    }

    @Test
    void anOffsetThatARequestRepeatsCountsEachTime() {
        GroupCoordination groups = leader(1);
        OffsetCommitRequestData commit = commit("g", "");
        send(groups, commit);

        commit.setTopics(Collections.nCopies(11, commit.topics().get(0)));

        assertThat(demand(groups, commit).bytes()).isEqualTo(10 * groups.stateBytes());
    }

    @Test
    void membersWithTheSamePatternCountItsProgramOnce() {
        GroupCoordination groups = leader(1);
        ConsumerGroupHeartbeatRequestData member = consumer().setSubscribedTopicRegex("a{1000}");
        send(groups, member);

        long same = demand(groups, member.setMemberId("other")).bytes();
        long different =
                demand(groups, member.setSubscribedTopicRegex("b{1000}")).bytes();

        assertThat(different - same).isGreaterThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a{1000}){1000}", "((a{1000}){1000}){1000}"})
    void aPatternThatIsTooLargeIsRefused(String pattern) {
        assertThat(send(leader(1), consumer().setSubscribedTopicRegex(pattern)))
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    }

    @Test
    void aPatternForSourceTopicsIsRefused() {
        assertThat(send(leader(1), streams(part("0").setSourceTopicRegex(List.of("((a{1000}){1000}){1000}")))))
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void theAssignmentOfATopicThatAppearsLaterNeedsRoom() {
        GroupCoordination groups = leader(1);
        var member = consumer().setSubscribedTopicNames(List.of("later"));
        assertThat(send(groups, member)).isEqualTo(Errors.NONE);
        groups.limitBy((bytes, need) -> {
            throw new PolicyViolationException("full");
        });

        topics.with(LATER, "later", 100).publishTo(groups);

        Awaitility.await().until(() -> send(groups, member) == Errors.POLICY_VIOLATION);
    }

    @Test
    void theStateOfSharePartitionsNeedsRoom() {
        GroupCoordination groups = leader(1);
        AtomicLong asked = new AtomicLong();
        groups.limitBy((bytes, need) -> {
            asked.set(bytes);
            throw new PolicyViolationException("full");
        });
        long threePartitions = 3 * ShareCoordination.newPartitionBytes(1);
        assertThat(demand(groups, share("orders")).bytes()).isGreaterThan(threePartitions);

        send(groups, share("orders"));

        Awaitility.await().until(() -> asked.get() == threePartitions);
    }

    @ParameterizedTest
    @CsvSource({"101, 0", "50, 2"})
    void tasksAreLimitedAlsoIfTheirTopicAppearsLater(int partitions, String standbyReplicas) {
        GroupCoordination groups = leader(1);
        groups.onGroupConfig("g", Map.of("streams.num.standby.replicas", standbyReplicas));
        var member = streams(IntStream.range(0, 1_000)
                .mapToObj(i -> part("s" + i)
                        .setSourceTopics(List.of("later"))
                        .setStateChangelogTopics(List.of(new TopicInfo().setName("log"))))
                .toArray(Subtopology[]::new));
        assertThat(send(groups, member)).isEqualTo(Errors.NONE);

        topics = topics.with(LATER, "later", partitions);
        topics.publishTo(groups);
        topics.with(Uuid.randomUuid(), "log", partitions).publishTo(groups);

        Awaitility.await().until(() -> send(groups, member) == Errors.STREAMS_INVALID_TOPOLOGY);
    }

    private static GroupDemand demand(GroupCoordination groups, ApiMessage request) {
        return groups.demand(request, "client", topic -> topic.equals("orders") ? 3 : 0);
    }

    private static Errors send(GroupCoordination groups, ApiMessage request) {
        GroupRequestContext caller = caller(ApiKeys.forId(request.apiKey()));
        short code;
        if (request instanceof OffsetCommitRequestData commit) {
            code = await(groups.commitOffsets(caller, commit))
                    .topics()
                    .get(0)
                    .partitions()
                    .get(0)
                    .errorCode();
        } else if (request instanceof JoinGroupRequestData join) {
            code = await(groups.joinGroup(caller, join)).errorCode();
        } else if (request instanceof ConsumerGroupHeartbeatRequestData beat) {
            code = await(groups.consumerGroupHeartbeat(caller, beat)).errorCode();
        } else if (request instanceof ShareGroupHeartbeatRequestData beat) {
            code = await(groups.shareGroupHeartbeat(caller, beat)).errorCode();
        } else {
            code = await(groups.streamsGroupHeartbeat(caller, (StreamsGroupHeartbeatRequestData) request))
                    .response()
                    .errorCode();
        }
        return Errors.forCode(code);
    }

    private static OffsetCommitRequestData commit(String group, String metadata) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("orders")
                        .setTopicId(ORDERS)
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedMetadata(metadata)))));
    }

    private static JoinGroupRequestData join(String protocol, String metadata) {
        var join = new JoinGroupRequestData()
                .setGroupId("g")
                .setSessionTimeoutMs(120_000)
                .setRebalanceTimeoutMs(120_000)
                .setProtocolType("any");
        join.protocols().add(new JoinGroupRequestProtocol().setName(protocol).setMetadata(new byte[metadata.length()]));
        return join;
    }

    private static ConsumerGroupHeartbeatRequestData consumer() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setRebalanceTimeoutMs(120_000)
                .setSubscribedTopicNames(List.of("orders"))
                .setTopicPartitions(List.of());
    }

    private static ShareGroupHeartbeatRequestData share(String topic) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setSubscribedTopicNames(List.of(topic));
    }

    private static StreamsGroupHeartbeatRequestData streams(Subtopology... parts) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setProcessId("p")
                .setRebalanceTimeoutMs(120_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setClientTags(List.of())
                .setTopology(new Topology().setSubtopologies(List.of(parts)));
    }

    private static Subtopology part(String id) {
        return new Subtopology().setSubtopologyId(id).setSourceTopics(List.of("orders"));
    }

    private static KeyValue pair(String value) {
        return new KeyValue().setKey("key").setValue(value);
    }
}
