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

class TopicFilterTest extends GroupsFixture {
    private static final Uuid SECRET = new Uuid(7, 7);

    @Test
    void aPatternFindsOnlyTopicsThatTheMemberMayDescribe() {
        topics = topics.with(SECRET, "orders-secret", 1);
        Map<String, String> settings = new HashMap<>(QUICK);
        settings.put("offsets.topic.num.partitions", "1");
        GroupCoordination groups = new GroupCoordination(
                1, settings, logs, (member, topic) -> !topic.endsWith("secret"), ShareGroupServices.NONE);
        running.add(groups);
        topics.publishTo(groups);
        logs.lead(0, 1);
        groups.onElections(Map.of(0, 1));
        awaitLoaded(groups);

        AtomicInteger epoch = new AtomicInteger(heartbeat(groups, 0, "orders.*").memberEpoch());

        await().untilAsserted(() -> {
            ConsumerGroupHeartbeatResponseData answer = heartbeat(groups, epoch.get(), null);
            epoch.set(answer.memberEpoch());
            assertThat(Stream.ofNullable(answer.assignment()).flatMap(each -> each.topicPartitions().stream()))
                    .singleElement()
                    .satisfies(topic -> assertThat(topic.topicId()).isEqualTo(ORDERS));
        });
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
