package io.highwater.broker.replicas.health;

import io.highwater.broker.partition.Assignment;
import io.highwater.broker.partition.Partition;
import io.highwater.replication.Membership;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The brokers whose links with this one matter.
 *
 * @param followers those that are in sync in a partition that this broker leads
 * @param returning those that wait to lead again where this broker has a replica
 */
record Neighbours(Set<Integer> followers, Set<Integer> returning) {
    /** Takes no lock. */
    static Neighbours of(int nodeId, Collection<Partition> hosted, Membership brokers) {
        Set<Integer> followers = new HashSet<>();
        Set<Integer> returning = new HashSet<>();
        for (Partition partition : hosted) {
            Assignment assignment = partition.assignment();
            if (partition.role().leading() && !partition.isGone()) {
                followers.addAll(assignment.inSync());
            }
            if (assignment.preferredLeader() != partition.role().leaderId()) {
                returning.add(assignment.preferredLeader());
            }
        }
        followers.remove(nodeId);
        returning.removeIf(id -> id == nodeId || !brokers.isActive(id));
        return new Neighbours(followers, returning);
    }
}
