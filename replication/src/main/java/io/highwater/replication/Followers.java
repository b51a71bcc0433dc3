package io.highwater.replication;

import io.highwater.replication.InSyncReplicasProposal.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The followers of one leader, in the order of the assignment. An array, because there are only a few. */
final class Followers {
    private FollowerProgress[] all = {};

    /**
     * Sets the assigned replicas. What is known about those that stay is kept. {@code localId} is the leader itself.
     */
    void track(List<Integer> assignedReplicas, int localId) {
        List<FollowerProgress> tracked = new ArrayList<>();
        for (int replicaId : assignedReplicas) {
            if (replicaId != localId) {
                FollowerProgress known = find(replicaId);
                tracked.add(known == null ? new FollowerProgress(replicaId) : known);
            }
        }
        all = tracked.toArray(new FollowerProgress[0]);
    }

    void noteInSync(Set<Integer> replicas) {
        for (FollowerProgress follower : all) {
            if (replicas.contains(follower.replicaId())) {
                follower.noteInSync();
            }
        }
    }

    void setMaximal(Set<Integer> replicas) {
        for (FollowerProgress follower : all) {
            follower.setInMaximalSet(replicas.contains(follower.replicaId()));
        }
    }

    /** All followers; the caller must not change the array. */
    FollowerProgress[] all() {
        return all;
    }

    @Nullable
    FollowerProgress find(int replicaId) {
        for (FollowerProgress follower : all) {
            if (follower.replicaId() == replicaId) {
                return follower;
            }
        }
        return null;
    }

    List<FollowerProgress> lagging(Set<Integer> among, long leaderEnd, long nowMs, long maxLagMs) {
        List<FollowerProgress> lagging = new ArrayList<>();
        for (FollowerProgress follower : all) {
            if (among.contains(follower.replicaId()) && !follower.isCaughtUp(leaderEnd, nowMs, maxLagMs)) {
                lagging.add(follower);
            }
        }
        return lagging;
    }

    /** Followers whose grace period after a disconnection is over. */
    List<FollowerProgress> overdue(Set<Integer> among, long nowMs, ReplicaSettings settings) {
        List<FollowerProgress> overdue = new ArrayList<>();
        for (FollowerProgress follower : all) {
            if (among.contains(follower.replicaId())
                    && follower.disconnectGrace().dueMs(settings) <= nowMs) {
                overdue.add(follower);
            }
        }
        return overdue;
    }

    long earliestDueMs(Set<Integer> among, ReplicaSettings settings) {
        long earliest = DisconnectGrace.NEVER;
        for (FollowerProgress follower : all) {
            if (among.contains(follower.replicaId())) {
                earliest = Math.min(earliest, follower.disconnectGrace().dueMs(settings));
            }
        }
        return earliest;
    }

    /** Number of followers whose connection has broken and that have not fetched since. */
    int countDisconnected(Set<Integer> among) {
        int disconnected = 0;
        for (FollowerProgress follower : all) {
            if (follower.disconnectGrace().isDisconnected() && among.contains(follower.replicaId())) {
                disconnected++;
            }
        }
        return disconnected;
    }

    /**
     * Number of followers that have fetched since the first of them was disconnected. Those that lose their connections
     * together are not noticed at the same moment.
     */
    int countWorking(Set<Integer> among) {
        long sinceMs = DisconnectGrace.NEVER;
        for (FollowerProgress follower : all) {
            if (among.contains(follower.replicaId())) {
                sinceMs = Math.min(sinceMs, follower.disconnectGrace().disconnectedAtMs());
            }
        }
        int working = 0;
        for (FollowerProgress follower : all) {
            if (among.contains(follower.replicaId())
                    && !follower.disconnectGrace().isDisconnected()
                    && follower.hasFetchedSince(sinceMs)) {
                working++;
            }
        }
        return working;
    }

    /** The lowest log end offset of these followers; {@link Long#MAX_VALUE} if there is none. */
    long lowestLogEnd(Set<Integer> among) {
        long lowest = Long.MAX_VALUE;
        for (FollowerProgress follower : all) {
            if (among.contains(follower.replicaId())) {
                lowest = Math.min(lowest, follower.logEndOffset());
            }
        }
        return lowest;
    }

    /** The lowest log start offset of an active follower; {@link Long#MAX_VALUE} if there is none. */
    long lowestLogStart(Membership membership) {
        long lowest = Long.MAX_VALUE;
        for (FollowerProgress follower : all) {
            if (membership.isActive(follower.replicaId())) {
                lowest = Math.min(lowest, follower.logStartOffset());
            }
        }
        return lowest;
    }

    /** The proposed in-sync replicas with their broker epochs; the one that is no follower is the leader. */
    List<Member> members(Set<Integer> replicas, long leaderBrokerEpoch) {
        List<Member> members = new ArrayList<>();
        for (int replicaId : replicas) {
            FollowerProgress follower = find(replicaId);
            long epoch = follower == null ? leaderBrokerEpoch : LeaderRules.joiningEpoch(follower);
            members.add(new Member(replicaId, epoch));
        }
        return members;
    }

    static List<FollowerView> views(List<FollowerProgress> followers, long leaderEnd, long nowMs) {
        List<FollowerView> views = new ArrayList<>();
        for (FollowerProgress follower : followers) {
            views.add(follower.view(leaderEnd, nowMs));
        }
        return List.copyOf(views);
    }
}
