package io.highwater.broker.api;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Removes repetitions from requests that ask for the state behind a name. Each answer may be far larger than its name, so
 * a small request could otherwise fill the heap with copies.
 */
final class RepeatedNames {
    private RepeatedNames() {}

    /** Changes the body. Hot for other APIs. */
    static void remove(ApiKeys api, ApiMessage body) {
        switch (api) {
            case DESCRIBE_GROUPS -> once(((DescribeGroupsRequestData) body).groups());
            case CONSUMER_GROUP_DESCRIBE -> once(((ConsumerGroupDescribeRequestData) body).groupIds());
            case SHARE_GROUP_DESCRIBE -> once(((ShareGroupDescribeRequestData) body).groupIds());
            case STREAMS_GROUP_DESCRIBE -> once(((StreamsGroupDescribeRequestData) body).groupIds());
            case DESCRIBE_TRANSACTIONS -> once(((DescribeTransactionsRequestData) body).transactionalIds());
            case OFFSET_FETCH ->
                once(((OffsetFetchRequestData) body).groups(), group -> Arrays.asList(group.groupId(), group.topics()));
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                once(
                        ((DescribeShareGroupOffsetsRequestData) body).groups(),
                        group -> Arrays.asList(group.groupId(), group.topics()));
            case DESCRIBE_PRODUCERS -> {
                Set<Object> seen = new HashSet<>();
                for (var topic : ((DescribeProducersRequestData) body).topics()) {
                    topic.partitionIndexes().removeIf(index -> !seen.add(Map.entry(topic.name(), index)));
                }
            }
            default -> {}
        }
    }

    private static void once(List<String> names) {
        once(names, name -> name);
    }

    private static <T> void once(List<T> parts, Function<T, Object> key) {
        if (parts.size() > 1) {
            Set<Object> seen = new HashSet<>();
            parts.removeIf(part -> !seen.add(key.apply(part)));
        }
    }
}
