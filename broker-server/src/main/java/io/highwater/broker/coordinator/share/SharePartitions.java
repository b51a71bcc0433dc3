package io.highwater.broker.coordinator.share;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.coordination.share.SharePartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The share partitions that this broker leads and that members use. Any thread. */
public final class SharePartitions implements RoleListener {
    private final ShareServices services;

    /** By replica and group. Guarded by this, which is never held while a share partition is called. */
    private final Map<Partition, Map<String, SharePartition>> all = new HashMap<>();

    public SharePartitions(ShareServices services) {
        this.services = services;
    }

    /**
     * The member has to {@link SharePartition#leave} it later. It has ended already if this broker does not lead.
     *
     * @param client for whom its memory counts, if the member is its first
     */
    public SharePartition join(String group, Partition partition, String member, Object client) {
        while (true) {
            SharePartition shared = findOrAdd(group, partition, client);
            shared.checkRole(); // the role may have changed before it was added
            if (shared.join(member) || !partition.role().leading() || partition.isGone()) {
                return shared;
            }
            remove(group, shared);
        }
    }

    /** Null if no member uses it. */
    public synchronized @Nullable SharePartition find(String group, Partition partition) {
        return all.getOrDefault(partition, Map.of()).get(group);
    }

    /** Those that are loaded. Groups without members here are not. */
    public List<SharePartitionView> views() {
        List<SharePartition> copy;
        synchronized (this) {
            copy = all.values().stream()
                    .flatMap(byGroup -> byGroup.values().stream())
                    .toList();
        }
        return copy.stream().map(SharePartition::view).filter(Objects::nonNull).toList();
    }

    @Override
    public void onRoleChanged(Partition partition) {
        List<SharePartition> copy;
        synchronized (this) {
            copy = List.copyOf(all.getOrDefault(partition, Map.of()).values());
        }
        copy.forEach(SharePartition::checkRole);
    }

    private synchronized SharePartition findOrAdd(String group, Partition partition, Object client) {
        return all.computeIfAbsent(partition, none -> new HashMap<>())
                .computeIfAbsent(
                        group,
                        none -> new SharePartition(
                                new SharePartitionId(
                                        group,
                                        partition.topicId(),
                                        partition.topicPartition().partition()),
                                partition,
                                partition.role().leaderEpoch(),
                                client,
                                services,
                                ended -> remove(group, ended)));
    }

    private synchronized void remove(String group, SharePartition ended) {
        Map<String, SharePartition> byGroup = all.get(ended.partition());
        if (byGroup != null && byGroup.remove(group, ended) && byGroup.isEmpty()) {
            all.remove(ended.partition());
        }
    }
}
