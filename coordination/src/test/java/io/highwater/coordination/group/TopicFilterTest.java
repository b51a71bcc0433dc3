package io.highwater.coordination.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TopicFilterTest extends GroupsFixture {
    private static final Uuid SECRET = new Uuid(7, 7);

    @Test
    void aPatternFindsOnlyTopicsThatTheMemberMayDescribe() {
        topics = topics.with(SECRET, "orders-secret", 1);

        assertThat(assignedBy("orders.*")).containsExactly(ORDERS);
    }

    @ParameterizedTest
    @MethodSource("io.highwater.coordination.pattern.LargePatterns#all")
    void aLargePatternFindsItsTopic(String pattern, String matching) {
        Uuid id = new Uuid(8, 8);
        topics = topics.with(id, matching, 1);

        assertThat(assignedBy(pattern)).contains(id);
    }

    private List<Uuid> assignedBy(String pattern) {
        Map<String, String> settings = new HashMap<>(QUICK);
        settings.put("offsets.topic.num.partitions", "1");
        GroupCoordination groups = new GroupCoordination(
                1, settings, logs, (member, topic) -> !topic.endsWith("secret"), ShareGroupServices.NONE);
        running.add(groups);
        topics.publishTo(groups);
        logs.lead(0, 1);
        groups.onElections(Map.of(0, 1));
        awaitLoaded(groups);

        ConsumerGroupHeartbeatResponseData joined = heartbeat(groups, 0, pattern);
        assertThat(joined.errorCode()).as(joined.errorMessage()).isZero();
        AtomicInteger epoch = new AtomicInteger(joined.memberEpoch());

        return await().until(
                        () -> {
                            ConsumerGroupHeartbeatResponseData answer = heartbeat(groups, epoch.get(), null);
                            epoch.set(answer.memberEpoch());
                            return Stream.ofNullable(answer.assignment())
                                    .flatMap(each -> each.topicPartitions().stream())
                                    .map(topic -> topic.topicId())
                                    .toList();
                        },
                        assigned -> !assigned.isEmpty());
    }

    private static ConsumerGroupHeartbeatResponseData heartbeat(
            GroupCoordination groups, int epoch, @Nullable String pattern) {
        return GroupClient.await(groups.consumerGroupHeartbeat(
                GroupClient.caller(ApiKeys.CONSUMER_GROUP_HEARTBEAT),
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("g")
                        .setMemberId("m")
                        .setMemberEpoch(epoch)
                        .setRebalanceTimeoutMs(epoch == 0 ? 6_000 : -1)
                        .setSubscribedTopicRegex(pattern)
                        .setTopicPartitions(epoch == 0 ? List.of() : null)));
    }
}
