package io.highwater.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class RepeatedNamesTest {
    @Test
    void aGroupIsDescribedOnceAndTheOrderStays() {
        var request = new StreamsGroupDescribeRequestData().setGroupIds(List.of("b", "a", "b", "a"));

        assertThat(RepeatedNames.removed(ApiKeys.STREAMS_GROUP_DESCRIBE, request)
                        .groupIds())
                .containsExactly("b", "a");
    }

    @Test
    void aGroupMayComeAgainWithItsOwnListOfTopics() {
        var all = new OffsetFetchRequestGroup().setGroupId("g").setTopics(null);
        var some = new OffsetFetchRequestGroup().setGroupId("g").setTopics(List.of());
        var request = new OffsetFetchRequestData().setGroups(List.of(all, some, all, some));

        assertThat(RepeatedNames.removed(ApiKeys.OFFSET_FETCH, request).groups())
                .containsExactly(all, some, some);
    }

    @Test
    void aPartitionIsDescribedOnceAlsoIfItsTopicComesAgain() {
        var request = new DescribeProducersRequestData();
        request.topics().addAll(List.of(topic("a", 0, 1, 0), topic("b", 0), topic("a", 1, 2)));

        assertThat(List.copyOf(RepeatedNames.removed(ApiKeys.DESCRIBE_PRODUCERS, request)
                        .topics()))
                .containsExactly(topic("a", 0, 1), topic("b", 0), topic("a", 2));
    }

    private static TopicRequest topic(String name, Integer... indexes) {
        return new TopicRequest().setName(name).setPartitionIndexes(List.of(indexes));
    }
}
