package io.highwater.replication.health;

import io.highwater.replication.Sparing;
import java.util.List;

/**
 * One broker's replica of a partition, by the latest metadata.
 *
 * @param othersInSync the other brokers in its ISR
 * @param minInSync {@code min.insync.replicas} of the topic
 * @param replicas how many the partition has
 * @param hasRoom whether its log directory takes records
 * @param canGoAlone whether the controller can take this replica out while the broker stays
 * @param hasUncommittedAcks whether it leads, and has acknowledged records that a successor could lack. Only its own
 *     broker knows that
 */
public record Copy(
        String partition,
        Role role,
        List<Integer> othersInSync,
        int minInSync,
        int replicas,
        boolean hasRoom,
        boolean canGoAlone,
        boolean hasUncommittedAcks) {

    /** As the metadata show it. */
    public Copy(
            String partition,
            Role role,
            List<Integer> othersInSync,
            int minInSync,
            int replicas,
            boolean hasRoom,
            boolean canGoAlone) {
        this(partition, role, othersInSync, minInSync, replicas, hasRoom, canGoAlone, false);
    }

    /** The same, with what its own broker knows. */
    public Copy withUncommittedAcks(boolean has) {
        return new Copy(partition, role, othersInSync, minInSync, replicas, hasRoom, canGoAlone, has);
    }

    /** Who leads the partition. */
    public enum Role {
        LEADER,
        FOLLOWER,
        NO_LEADER
    }

    /** Whether it leads, and no other replica has all committed records. Below the minimum, former members of the ISR do. */
    boolean isOnlyCandidate() {
        return role == Role.LEADER && othersInSync.isEmpty() && isSparedWith(1);
    }

    boolean isSparedWith(long remaining) {
        return Sparing.allows(remaining, minInSync, replicas);
    }

    boolean isSparedForLinkWith(long remaining) {
        return Sparing.allowsForLink(remaining, minInSync, replicas);
    }
}
