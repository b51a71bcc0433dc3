package io.highwater.coordination.group;

import static io.highwater.coordination.group.GroupClient.await;
import static io.highwater.coordination.group.GroupClient.caller;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Test;

class GroupCoordinationTest extends GroupsFixture {
    @Test
    void aClassicMemberJoinsSyncsAndLeaves() {
        GroupClient client = new GroupClient(leader(1), "g");

        JoinGroupResponseData joined = client.joinAsNew();

        assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
        assertThat(joined.leader()).isEqualTo(joined.memberId());
        assertThat(client.syncAsLeader(joined).assignment()).containsExactly(7);
        assertThat(client.heartbeat(joined.memberId(), joined.generationId())).isEqualTo(Errors.NONE);
        assertThat(client.heartbeat(joined.memberId(), joined.generationId() + 1))
                .isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(client.leave(joined.memberId())).isEqualTo(Errors.NONE);
        assertThat(client.heartbeat(joined.memberId(), joined.generationId())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aNewMemberIsGivenAnIdFirst() {
        GroupClient client = new GroupClient(leader(1), "g");

        JoinGroupResponseData answer = await(client.join(""));

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        assertThat(answer.memberId()).startsWith("client-");
    }

    @Test
    void aConsumerGroupMemberGetsAllPartitions() {
        GroupClient client = new GroupClient(leader(1), "g");

        client.joinConsumerGroup("m", "orders");

        await().untilAsserted(() -> {
            ConsumerGroupHeartbeatResponseData answer = client.joinConsumerGroup("m", "orders");
            assertThat(answer.errorCode()).isZero();
            assertThat(answer.assignment().topicPartitions()).singleElement().satisfies(topic -> {
                assertThat(topic.topicId()).isEqualTo(ORDERS);
                assertThat(topic.partitions()).containsExactlyInAnyOrder(0, 1, 2);
            });
        });
    }

    @Test
    void aConsumerGroupSeesNewPartitions() {
        GroupCoordination groups = leader(1);
        GroupClient client = new GroupClient(groups, "g");
        client.joinConsumerGroup("m", "orders");

        topics = topics.with(ORDERS, "orders", 4);
        topics.publishTo(groups);

        await().untilAsserted(() -> assertThat(
                        client.joinConsumerGroup("m", "orders").assignment().topicPartitions())
                .singleElement()
                .satisfies(topic -> assertThat(topic.partitions()).hasSize(4)));
    }

    @Test
    void anEpochAheadIsFenced() {
        GroupClient client = new GroupClient(leader(1), "g");
        client.joinConsumerGroup("m", "orders");

        assertThat(client.beat("m", 99).errorCode()).isEqualTo(Errors.FENCED_MEMBER_EPOCH.code());
        assertThat(client.beat("stranger", 1).errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
    }

    @Test
    void committedOffsetsAreFetched() {
        GroupClient client = new GroupClient(leader(1), "g");

        assertThat(client.commit("orders", ORDERS, 42)).isEqualTo(Errors.NONE);

        assertThat(client.committed("orders", ORDERS)).isEqualTo(42);
        assertThat(client.committed("unknown", Uuid.ZERO_UUID)).isEqualTo(-1);
    }

    @Test
    void aCommitIsAnsweredOnlyWhenReplicated() {
        GroupClient client = new GroupClient(leader(1), "g");
        client.commit("orders", ORDERS, 1);
        logs.replicating(false);

        CompletableFuture<Errors> commit = client.commitLater("orders", ORDERS, 2);
        await().until(() -> logs.endOffset(0) == 2);
        assertThat(commit).isNotDone();
        logs.replicating(true);

        assertThat(await(commit)).isEqualTo(Errors.NONE);
        assertThat(client.committed("orders", ORDERS)).isEqualTo(2);
    }

    @Test
    void aNewCoordinatorKnowsWhatTheLogSays() {
        GroupCoordination first = leader(1);
        new GroupClient(first, "g").commit("orders", ORDERS, 42);
        JoinGroupResponseData joined = new GroupClient(first, "h").joinAsNew();
        new GroupClient(first, "h").syncAsLeader(joined);
        first.close();

        GroupCoordination second = leader(2);

        assertThat(new GroupClient(second, "g").committed("orders", ORDERS)).isEqualTo(42);
        assertThat(new GroupClient(second, "h").heartbeat(joined.memberId(), joined.generationId()))
                .isEqualTo(Errors.NONE);
    }

    /** Its high watermark may be behind that of the last leader for a moment. */
    @Test
    void aNewCoordinatorDoesNotLeaveOutWhatTheLastOneHasCommitted() {
        GroupCoordination first = leader(1);
        new GroupClient(first, "g").commit("orders", ORDERS, 42);
        first.close();
        logs.forgetHighWatermark(0);
        GroupCoordination second = started(1);
        logs.lead(0, 2);
        second.onElections(Map.of(0, 2));

        await().until(() -> describeError(second), error -> error != Errors.COORDINATOR_LOAD_IN_PROGRESS);

        CompletableFuture<Long> committed = new GroupClient(second, "g").committedLater("orders", ORDERS);
        describeError(second); // questions are answered in turn
        assertThat(committed).isNotDone();
        logs.replicating(true);

        assertThat(await(committed)).isEqualTo(42);
    }

    private static Errors describeError(GroupCoordination groups) {
        return Errors.forCode(await(groups.describeGroups(caller(ApiKeys.DESCRIBE_GROUPS), List.of("g")))
                .get(0)
                .errorCode());
    }

    @Test
    void committedOffsetsOfTransactionsFollowTheirMarkers() {
        GroupCoordination first = leader(1);
        GroupClient client = new GroupClient(first, "g");
        client.commit("orders", ORDERS, 1);
        first.close();
        Record commit = logs.records(0).get(0);
        logs.write(0, tombstone(commit));
        logs.write(0, transactional(5, commit));
        logs.write(0, marker(5, ControlRecordType.ABORT));
        logs.write(0, transactional(6, commit));

        GroupCoordination undecided = leader(2);
        assertThat(new GroupClient(undecided, "g").committed("orders", ORDERS)).isEqualTo(-1);
        undecided.close();
        logs.write(0, marker(6, ControlRecordType.COMMIT));

        assertThat(new GroupClient(leader(3), "g").committed("orders", ORDERS)).isEqualTo(1);
    }

    @Test
    void aLogWhoseRecordsAreAllGoneStillTakesCommits() {
        GroupCoordination first = leader(1);
        new GroupClient(first, "g").commit("orders", ORDERS, 42);
        first.close();
        logs.deleteAllRecords(0);

        GroupClient client = new GroupClient(leader(2), "g");

        assertThat(client.committed("orders", ORDERS)).isEqualTo(-1);
        assertThat(client.commit("orders", ORDERS, 43)).isEqualTo(Errors.NONE);
        assertThat(client.committed("orders", ORDERS)).isEqualTo(43);
    }

    @Test
    void aDeletedGroupLeavesTombstones() {
        GroupClient client = new GroupClient(leader(1), "g");
        client.commit("orders", ORDERS, 42);

        assertThat(client.delete()).isEqualTo(Errors.NONE);

        assertThat(client.committed("orders", ORDERS)).isEqualTo(-1);
        assertThat(logs.records(0))
                .last()
                .satisfies(record -> assertThat(record.hasValue()).isFalse());
        assertThat(client.delete()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void offsetsOfADeletedTopicAreRemoved() {
        GroupCoordination groups = leader(1);
        GroupClient client = new GroupClient(groups, "g");
        client.commit("orders", ORDERS, 42);

        topics = topics.without(ORDERS);
        topics.publishTo(groups);

        await().until(() -> client.committed("orders", ORDERS) == -1);
    }

    @Test
    void groupsAreListedByStateAndType() {
        GroupCoordination groups = leader(1);
        new GroupClient(groups, "simple").commit("orders", ORDERS, 1);
        new GroupClient(groups, "new").joinConsumerGroup("m", "orders");

        assertThat(list(groups, List.of(), List.of())).containsExactlyInAnyOrder("simple", "new");
        assertThat(list(groups, List.of("Empty"), List.of())).containsExactly("simple");
        assertThat(list(groups, List.of(), List.of("consumer"))).containsExactly("new");
    }

    @Test
    void metricsCountCommits() {
        GroupCoordination groups = leader(1);
        new GroupClient(groups, "g").commit("orders", ORDERS, 1);

        assertThat(groups.metrics())
                .filteredOn(metric -> metric.name().equals("offset-commit-count"))
                .singleElement()
                .satisfies(metric -> assertThat(metric.value()).isEqualTo(1));
    }

    private static List<String> list(GroupCoordination groups, List<String> states, List<String> types) {
        return await(groups.listGroups(
                        caller(ApiKeys.LIST_GROUPS),
                        new ListGroupsRequestData().setStatesFilter(states).setTypesFilter(types)))
                .groups()
                .stream()
                .map(ListedGroup::groupId)
                .toList();
    }
}
