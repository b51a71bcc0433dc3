package io.highwater.cli.copy;

import io.highwater.cli.transfer.ClusterAccess;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * What a consumer group or a share group has committed on some topics.
 *
 * @param offsets of a share group, the first that it has not finished
 */
record GroupOffsets(boolean isShare, boolean hasMembers, Map<TopicPartition, OffsetAndMetadata> offsets) {
    static final GroupOffsets NONE = new GroupOffsets(false, false, Map.of());

    /**
     * Of all wanted groups that this login may see, by their ids.
     *
     * @param isStable whether to wait for offsets that a transaction is committing
     */
    static SortedMap<String, GroupOffsets> read(
            ClusterAccess cluster, Predicate<String> isWanted, Set<String> topics, boolean isStable)
            throws IOException, InterruptedException {
        return cluster.retries()
                .call(
                        "read the offsets of the groups at "
                                + cluster.connection().servers(),
                        () -> {
                            List<GroupListing> groups = cluster.admin().listGroups().all().get().stream()
                                    .filter(group -> !group.groupId().startsWith(CopyNames.GROUP_PREFIX)
                                            && isWanted.test(group.groupId()))
                                    .toList();
                            Map<String, ListConsumerGroupOffsetsSpec> ofConsumers = new HashMap<>();
                            Map<String, ListShareGroupOffsetsSpec> ofShares = new HashMap<>();
                            for (GroupListing group : groups) {
                                if (group.type().orElse(GroupType.CLASSIC) == GroupType.SHARE) {
                                    ofShares.put(group.groupId(), new ListShareGroupOffsetsSpec());
                                } else {
                                    ofConsumers.put(group.groupId(), new ListConsumerGroupOffsetsSpec());
                                }
                            }
                            Map<String, Map<TopicPartition, OffsetAndMetadata>> all = new HashMap<>();
                            if (!ofConsumers.isEmpty()) {
                                all.putAll(cluster.admin()
                                        .listConsumerGroupOffsets(
                                                ofConsumers,
                                                new ListConsumerGroupOffsetsOptions().requireStable(isStable))
                                        .all()
                                        .get());
                            }
                            if (!ofShares.isEmpty()) {
                                cluster.admin()
                                        .listShareGroupOffsets(ofShares)
                                        .all()
                                        .get()
                                        .forEach((group, starts) -> all.put(group, asCommitted(starts)));
                            }
                            SortedMap<String, GroupOffsets> found = new TreeMap<>();
                            for (GroupListing group : groups) {
                                Map<TopicPartition, OffsetAndMetadata> offsets =
                                        new HashMap<>(all.getOrDefault(group.groupId(), Map.of()));
                                offsets.entrySet()
                                        .removeIf(each -> each.getValue() == null
                                                || !topics.contains(
                                                        each.getKey().topic()));
                                GroupState state = group.groupState().orElse(GroupState.EMPTY);
                                found.put(
                                        group.groupId(),
                                        new GroupOffsets(
                                                ofShares.containsKey(group.groupId()),
                                                state != GroupState.EMPTY && state != GroupState.DEAD,
                                                offsets));
                            }
                            return found;
                        });
    }

    private static Map<TopicPartition, OffsetAndMetadata> asCommitted(
            Map<TopicPartition, SharePartitionOffsetInfo> starts) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        starts.forEach((partition, info) -> {
            if (info != null && info.startOffset() >= 0) {
                offsets.put(partition, new OffsetAndMetadata(info.startOffset()));
            }
        });
        return offsets;
    }
}
