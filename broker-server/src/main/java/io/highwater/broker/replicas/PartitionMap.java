package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * All partitions of this broker. Lookups need no lock; changes are synchronized. A lookup finds only replicas that the
 * latest metadata have, because a deleted one stays here until its image is applied. Hot: {@link #lookup}, {@link
 * #becomingLeader}.
 */
final class PartitionMap {
    private static final PartitionLookup UNKNOWN = PartitionLookup.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    private static final PartitionLookup UNKNOWN_ID = PartitionLookup.refused(Errors.UNKNOWN_TOPIC_ID);
    private static final PartitionLookup ELSEWHERE = PartitionLookup.refused(Errors.NOT_LEADER_OR_FOLLOWER);
    private static final PartitionLookup OFFLINE = PartitionLookup.refused(Errors.KAFKA_STORAGE_ERROR);

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Runnable onChange;
    private final Map<String, Topic> byName = new ConcurrentHashMap<>();
    private final Map<Uuid, Topic> byId = new ConcurrentHashMap<>();

    /** @param image the latest metadata */
    PartitionMap(int nodeId, Supplier<ClusterImage> image, Runnable onChange) {
        this.onChange = onChange;
        this.nodeId = nodeId;
        this.image = image;
    }

    /**
     * The entry of one partition. Without a partition, it means that there should be one, but its log is being opened
     * again, or the log or its log directory is offline.
     */
    static final class Slot {
        private final @Nullable Partition partition;
        private final PartitionLookup found;

        private final @Nullable ReopeningReplica reopening;
        private final @Nullable String whyOffline;

        private Slot(@Nullable Partition partition, @Nullable ReopeningReplica reopening, @Nullable String whyOffline) {
            this.reopening = reopening;
            this.whyOffline = whyOffline;
            this.partition = partition;
            this.found = partition == null ? OFFLINE : PartitionLookup.found(partition);
        }

        @Nullable
        Partition partition() {
            return partition;
        }

        @Nullable
        ReopeningReplica reopening() {
            return reopening;
        }

        PartitionLookup lookup() {
            if (reopening != null) {
                return reopening.directory().isOnline() ? ELSEWHERE : OFFLINE;
            }
            Errors reason = partition == null ? Errors.NONE : partition.gone();
            return reason == Errors.NONE ? found : PartitionLookup.refused(reason);
        }
    }

    /** The array is replaced when a slot changes. */
    private static final class Topic {
        final String name;
        final Uuid id;
        volatile @Nullable Slot[] slots = {};

        Topic(String name, Uuid id) {
            this.name = name;
            this.id = id;
        }

        @Nullable
        Slot slot(int index) {
            @Nullable Slot[] now = slots;
            return index >= 0 && index < now.length ? now[index] : null;
        }

        boolean isEmpty() {
            for (Slot slot : slots) {
                if (slot != null) {
                    return false;
                }
            }
            return true;
        }
    }

    PartitionLookup lookup(String name, int index) {
        ClusterImage now = image.get();
        Slot slot = current(byName.get(name), index, now);
        if (slot != null) {
            return slot.lookup();
        }
        return now.partition(name, index) == null ? UNKNOWN : ELSEWHERE;
    }

    PartitionLookup lookup(Uuid id, int index) {
        ClusterImage now = image.get();
        Slot slot = current(byId.get(id), index, now);
        if (slot != null) {
            PartitionLookup found = slot.lookup();
            // It was deleted just now, and will soon be removed from this map.
            return found.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION ? UNKNOWN_ID : found;
        }
        if (now.topic(id) == null) {
            return UNKNOWN_ID;
        }
        return now.partition(id, index) == null ? UNKNOWN : ELSEWHERE;
    }

    /**
     * The partition in the latest metadata, if they make this broker its leader and have not reached the replica yet;
     * otherwise null. A replica that is offline, or is held back although it knows of the election, does not count.
     */
    @Nullable
    PartitionView becomingLeader(String name, Uuid id, int index) {
        ClusterImage now = image.get();
        Slot slot = current(ClusterImage.isByName(id) ? byName.get(name) : byId.get(id), index, now);
        int knownEpoch = -1;
        if (slot != null) {
            Partition partition = slot.lookup().partition();
            RoleView role = partition == null ? null : partition.role();
            if (role == null || role.leading()) {
                return null;
            }
            knownEpoch = role.leaderEpoch();
        }
        PartitionView view = now.partition(name, id, index);
        return view != null && view.leader() == nodeId && knownEpoch < view.leaderEpoch() ? view : null;
    }

    private @Nullable Slot current(@Nullable Topic topic, int index, ClusterImage now) {
        return topic != null && now.hasReplica(topic.id, index, nodeId) ? topic.slot(index) : null;
    }

    /** The partition in any state, or null. */
    @Nullable
    Partition find(TopicPartition partition) {
        Slot slot = slot(partition);
        return slot == null ? null : slot.partition();
    }

    /** The state of a replica at one moment; null if this broker has none. */
    @Nullable
    Slot slot(TopicPartition partition) {
        Topic topic = byName.get(partition.topic());
        return topic == null ? null : topic.slot(partition.partition());
    }

    /** The replicas by the path of their log directory, with those that are being opened again. Each is there once. */
    Map<Path, List<Partition>> byDirectory() {
        Map<Path, List<Partition>> found = new HashMap<>();
        for (Topic topic : byName.values()) {
            for (Slot slot : topic.slots) {
                ReopeningReplica reopening = slot == null ? null : slot.reopening();
                Partition open = slot == null ? null : slot.partition();
                if (reopening != null) {
                    found.computeIfAbsent(reopening.directory().files().path(), path -> new ArrayList<>())
                            .add(reopening.stopped());
                } else if (open != null) {
                    found.computeIfAbsent(open.log().directory().getParent(), path -> new ArrayList<>())
                            .add(open);
                }
            }
        }
        return found;
    }

    /** The partition in the latest metadata; null if its topic is deleted. */
    @Nullable
    PartitionView view(Partition partition) {
        return image.get()
                .partition(partition.topicId(), partition.topicPartition().partition());
    }

    /** Those of one topic. */
    List<Partition> ofTopic(String name) {
        List<Partition> found = new ArrayList<>();
        Topic topic = byName.get(name);
        if (topic != null) {
            addAll(topic, found);
        }
        return found;
    }

    /** The number of replicas that are offline. */
    int offlineCount() {
        int count = 0;
        for (Topic topic : byName.values()) {
            for (Slot slot : topic.slots) {
                if (slot != null && slot.lookup().error() == Errors.KAFKA_STORAGE_ERROR) {
                    count++;
                }
            }
        }
        return count;
    }

    /** All, a weakly consistent view. */
    Collection<Partition> all() {
        List<Partition> found = new ArrayList<>();
        byName.values().forEach(topic -> addAll(topic, found));
        return found;
    }

    /** Adds a partition. Returns null, or the partition that was here before and stays. */
    synchronized @Nullable Partition putIfAbsent(Partition partition) {
        Partition there = find(partition.topicPartition());
        if (there == null) {
            set(partition.topicPartition(), partition.topicId(), new Slot(partition, null, null));
        }
        return there;
    }

    /** Takes the place of its stopped partition, until the replica is put here again or {@link #endReopening}. */
    synchronized void beginReopening(ReopeningReplica replica) {
        Partition stopped = replica.stopped();
        if (find(stopped.topicPartition()) == stopped) {
            set(stopped.topicPartition(), stopped.topicId(), new Slot(null, replica, null));
        }
    }

    /** Does nothing if something else has taken its place. */
    synchronized void endReopening(ReopeningReplica replica) {
        Partition stopped = replica.stopped();
        Slot slot = slot(stopped.topicPartition());
        if (slot != null && slot.reopening() == replica) {
            remove(stopped.topicPartition(), stopped.topicId());
        }
    }

    /** Returns false if it was offline for the same reason already. */
    synchronized boolean putOffline(TopicPartition partition, Uuid topicId, String reason) {
        Topic topic = byId.get(topicId);
        Slot before = topic == null ? null : topic.slot(partition.partition());
        set(partition, topicId, new Slot(null, null, reason));
        return before == null || !reason.equals(before.whyOffline);
    }

    /** Does nothing if there is another partition now. */
    synchronized void remove(Partition partition) {
        if (find(partition.topicPartition()) == partition) {
            remove(partition.topicPartition(), partition.topicId());
        }
    }

    synchronized void remove(TopicPartition partition, Uuid topicId) {
        Topic topic = byId.get(topicId);
        if (topic == null || topic.slot(partition.partition()) == null) {
            return;
        }
        set(partition, topicId, null);
        if (topic.isEmpty()) {
            removeTopic(topicId);
        }
    }

    /** Removes a deleted topic, with the entries of replicas that are offline. */
    synchronized void removeTopic(Uuid topicId) {
        Topic topic = byId.remove(topicId);
        if (topic != null) {
            byName.remove(topic.name, topic);
        }
    }

    private void set(TopicPartition partition, Uuid topicId, @Nullable Slot slot) {
        Topic topic = byId.computeIfAbsent(topicId, id -> new Topic(partition.topic(), id));
        @Nullable Slot[] before = topic.slots;
        @Nullable Slot[] after = new @Nullable Slot[Math.max(before.length, partition.partition() + 1)];
        System.arraycopy(before, 0, after, 0, before.length);
        after[partition.partition()] = slot;
        topic.slots = after;
        byName.put(topic.name, topic);
        onChange.run();
    }

    private static void addAll(Topic topic, List<Partition> found) {
        for (Slot slot : topic.slots) {
            if (slot != null && slot.partition() != null) {
                found.add(slot.partition());
            }
        }
    }
}
