package io.highwater.broker.observe.status;

import static io.highwater.broker.observe.status.CoordinatedGroups.caller;

import io.highwater.coordination.group.GroupCoordination;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;

/** Counts the members of groups. Each kind of group is described by an API of its own. */
final class GroupSizes {
    static final String SHARE = "share";

    private static final short CLASSIC_VERSION = 5;
    private static final short CONSUMER_VERSION = 0;
    private static final short STREAMS_VERSION = 0;
    private static final short SHARE_VERSION = 1;

    private GroupSizes() {}

    /** By id; groups that cannot be described are missing. Never fails. */
    static CompletableFuture<Map<String, Integer>> of(GroupCoordination groups, List<ListedGroup> listed) {
        Map<String, Integer> sizes = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(
                        describe(
                                listed,
                                "classic",
                                ids -> groups.describeGroups(caller(ApiKeys.DESCRIBE_GROUPS, CLASSIC_VERSION), ids),
                                group -> sizes.put(
                                        group.groupId(), group.members().size())),
                        describe(
                                listed,
                                "consumer",
                                ids -> groups.consumerGroupDescribe(
                                        caller(ApiKeys.CONSUMER_GROUP_DESCRIBE, CONSUMER_VERSION), ids),
                                group -> sizes.put(
                                        group.groupId(), group.members().size())),
                        describe(
                                listed,
                                "streams",
                                ids -> groups.streamsGroupDescribe(
                                        caller(ApiKeys.STREAMS_GROUP_DESCRIBE, STREAMS_VERSION), ids, false),
                                group -> sizes.put(
                                        group.groupId(), group.members().size())),
                        describe(
                                listed,
                                SHARE,
                                ids -> groups.shareGroupDescribe(
                                        caller(ApiKeys.SHARE_GROUP_DESCRIBE, SHARE_VERSION), ids),
                                group -> sizes.put(
                                        group.groupId(), group.members().size())))
                .handle((done, failure) -> sizes);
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
}
