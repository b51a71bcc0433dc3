package io.highwater.controlplane.image;

import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Creates views of topics, once for each version of a topic: as long as a topic does not change, images share its view,
 * as the library's images share its object. Any thread.
 */
final class TopicViews {
    private final Map<Uuid, Made> made = new ConcurrentHashMap<>();

    private record Made(TopicImage from, TopicView view) {}

    @Nullable
    TopicView of(@Nullable TopicImage topic) {
        return topic == null ? null : existing(topic);
    }

    TopicView existing(TopicImage topic) {
        Made known = made.get(topic.id());
        if (known != null && sameVersion(known.from, topic)) {
            return known.view;
        }
        TopicView view = new TopicView(topic.name(), topic.id(), partitions(topic));
        made.put(topic.id(), new Made(topic, view));
        return view;
    }

    // Identity, because equality would compare every partition.
    @SuppressWarnings("ReferenceEquality")
    private static boolean sameVersion(TopicImage one, TopicImage other) {
        return one == other;
    }

    /** Removes all other topics, so also those that somebody has read from an old image after their deletion. */
    void keepOnly(Map<Uuid, TopicImage> existing) {
        made.keySet().removeIf(id -> !existing.containsKey(id));
    }

    private static List<PartitionView> partitions(TopicImage topic) {
        int count = topic.partitions().size();
        List<PartitionView> views = new ArrayList<>(count);
        SharedLists lists = new SharedLists();
        for (int index = 0; index < count; index++) {
            PartitionRegistration partition = topic.partitions().get(index);
            if (partition == null) {
                throw new IllegalStateException(
                        "partition " + index + " of " + count + " is missing in " + topic.name());
            }
            views.add(view(topic.name(), topic.id(), index, partition, lists));
        }
        return views;
    }

    private static PartitionView view(
            String topic, Uuid topicId, int index, PartitionRegistration partition, SharedLists lists) {
        return new PartitionView(
                topic,
                topicId,
                index,
                partition.leader,
                partition.leaderEpoch,
                partition.partitionEpoch,
                lists.of(partition.replicas),
                lists.of(partition.isr),
                lists.of(partition.elr),
                lists.of(partition.lastKnownElr),
                lists.of(partition.addingReplicas),
                lists.of(partition.removingReplicas),
                lists.of(partition.directories),
                partition.leaderRecoveryState == LeaderRecoveryState.RECOVERING);
    }

    /** Lets the partitions of a topic share equal lists, which saves memory and makes a pass over all of them faster. */
    private static final class SharedLists {
        private final Map<List<Integer>, List<Integer>> brokers = new HashMap<>();
        private final Map<List<Uuid>, List<Uuid>> directories = new HashMap<>();

        List<Integer> of(int[] ids) {
            if (ids.length == 0) {
                return List.of();
            }
            Integer[] boxed = new Integer[ids.length];
            Arrays.setAll(boxed, i -> ids[i]);
            return brokers.computeIfAbsent(Arrays.asList(boxed), List::copyOf);
        }

        List<Uuid> of(Uuid[] ids) {
            return directories.computeIfAbsent(Arrays.asList(ids), List::copyOf);
        }
    }
}
