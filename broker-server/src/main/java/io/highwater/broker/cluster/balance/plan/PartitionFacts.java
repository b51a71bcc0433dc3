package io.highwater.broker.cluster.balance.plan;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One partition.
 *
 * @param replicas the preferred leader first; during a reassignment, those that are added and removed too
 * @param leader negative if there is none
 * @param minInSyncSetting {@code min.insync.replicas} of its topic
 * @param leaderWaitsForCopies whether its leader may be a Kafka or an older release, for which a replica counts towards the
 *     minimum before it is copied
 * @param bytes the size of its log on a broker's disk
 * @param copiedBytes the size on each broker of {@code adding}, if it is known
 */
public record PartitionFacts(
        String topic,
        int index,
        List<Integer> replicas,
        List<Integer> adding,
        List<Integer> removing,
        List<Integer> inSync,
        int leader,
        int minInSyncSetting,
        boolean leaderWaitsForCopies,
        long bytes,
        Map<Integer, Long> copiedBytes) {
    /** As Kafka writes it: {@code orders-3}. */
    public String name() {
        return topic + "-" + index;
    }

    boolean isReassigning() {
        return !adding.isEmpty() || !removing.isEmpty();
    }

    boolean hasLeader() {
        return leader >= 0;
    }

    /** Why a move to these replicas cannot end now, as a clause; null if it can. */
    @Nullable
    String whyNoMove(List<Integer> to, List<Integer> added) {
        if (!hasLeader()) {
            return "no replica can lead, so there is nothing to copy from";
        }
        List<Integer> behind = Move.without(Move.without(to, added), inSync);
        return !behind.isEmpty() && to.size() - behind.size() < minInSync()
                ? "the move would end below min.insync.replicas, because the replica on broker " + behind.get(0)
                        + " is out of sync"
                : null;
    }

    boolean isWell() {
        return hasLeader() && inSync.size() == replicas.size();
    }

    /** Its replicas once a reassignment has ended. */
    List<Integer> target() {
        return removing.isEmpty() ? replicas : Move.without(replicas, removing);
    }

    /** A partition with fewer replicas than the setting needs them all. */
    int minInSync() {
        return Math.max(1, Math.min(minInSyncSetting, replicas.size() - adding.size()));
    }

    /** Whether writes with {@code acks=all} would be refused while a replica is copied. */
    boolean pausesWritesToMove() {
        return leaderWaitsForCopies && minInSyncSetting > replicas.size();
    }

    /** Any change of its minimum would then make the controller forget the eligible leader replicas. */
    public boolean isUnderMin() {
        return !hasLeader() || inSync.size() < minInSync();
    }

    long bytesLeft(int addedBroker) {
        return Math.max(0, bytes - copiedBytes.getOrDefault(addedBroker, 0L));
    }
}
