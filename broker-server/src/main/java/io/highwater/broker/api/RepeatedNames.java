package io.highwater.broker.api;

import java.util.HashMap;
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
import org.jspecify.annotations.Nullable;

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
                once(
                        ((OffsetFetchRequestData) body).groups(),
                        group -> group.topics() == null ? group.groupId() : null);
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                once(
                        ((DescribeShareGroupOffsetsRequestData) body).groups(),
                        group -> group.topics() == null ? group.groupId() : null);
            case DESCRIBE_PRODUCERS -> {
                Map<String, Set<Integer>> seen = new HashMap<>();
                for (var topic : ((DescribeProducersRequestData) body).topics()) {
                    Set<Integer> indexes = seen.computeIfAbsent(topic.name(), name -> new HashSet<>());
                    topic.partitionIndexes().removeIf(index -> !indexes.add(index));
                }
            }
            default -> {}
        }
    }

    private static void once(List<String> names) {
        once(names, name -> name);
    }

    /** @param name null for a part that stays: its answer is as long as the list of partitions in it */
    private static <T> void once(List<T> parts, Function<T, @Nullable String> name) {
        if (parts.size() > 1) {
            // Strings are comparable, so equal hash codes do not slow the set down.
            Set<String> seen = new HashSet<>();
            parts.removeIf(part -> {
                String key = name.apply(part);
                return key != null && !seen.add(key);
            });
        }
    }
}
