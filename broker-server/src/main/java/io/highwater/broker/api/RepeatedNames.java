package io.highwater.broker.api;

import java.util.ArrayList;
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
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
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

    /** Changes the body, and returns it. Hot for other APIs. */
    static <Q extends ApiMessage> Q removed(ApiKeys api, Q body) {
        if (api == ApiKeys.PRODUCE || api == ApiKeys.FETCH) {
            return body;
        }
        if (body instanceof DescribeGroupsRequestData describe) {
            describe.setGroups(once(describe.groups()));
        } else if (body instanceof ConsumerGroupDescribeRequestData describe) {
            describe.setGroupIds(once(describe.groupIds()));
        } else if (body instanceof ShareGroupDescribeRequestData describe) {
            describe.setGroupIds(once(describe.groupIds()));
        } else if (body instanceof StreamsGroupDescribeRequestData describe) {
            describe.setGroupIds(once(describe.groupIds()));
        } else if (body instanceof DescribeTransactionsRequestData describe) {
            describe.setTransactionalIds(once(describe.transactionalIds()));
        } else if (body instanceof OffsetFetchRequestData fetch) {
            fetch.setGroups(once(fetch.groups(), group -> group.topics() == null ? group.groupId() : null));
        } else if (body instanceof DescribeShareGroupOffsetsRequestData describe) {
            describe.setGroups(once(describe.groups(), group -> group.topics() == null ? group.groupId() : null));
        } else if (body instanceof JoinGroupRequestData join) {
            // The coordinator would count the member once for each, find no common protocol, and answer nobody.
            var protocols = once(List.copyOf(join.protocols()), JoinGroupRequestProtocol::name);
            if (protocols.size() < join.protocols().size()) {
                join.setProtocols(new JoinGroupRequestProtocolCollection(protocols.stream()
                        .map(JoinGroupRequestProtocol::duplicate)
                        .iterator()));
            }
        } else if (body instanceof DescribeProducersRequestData describe) {
            Map<String, Set<Integer>> seen = new HashMap<>();
            for (var topic : describe.topics()) {
                Set<Integer> indexes = seen.computeIfAbsent(topic.name(), name -> new HashSet<>());
                topic.setPartitionIndexes(
                        topic.partitionIndexes().stream().filter(indexes::add).toList());
            }
        }
        return body;
    }

    private static List<String> once(List<String> names) {
        return once(names, name -> name);
    }

    /** @param name null for a part that stays: its answer is as long as the list of partitions in it */
    private static <T> List<T> once(List<T> parts, Function<T, @Nullable String> name) {
        // Strings are comparable, so equal hash codes do not slow the set down.
        Set<String> seen = new HashSet<>();
        List<T> first = new ArrayList<>();
        for (T part : parts) {
            String key = name.apply(part);
            if (key == null || seen.add(key)) {
                first.add(part);
            }
        }
        return first;
    }
}
