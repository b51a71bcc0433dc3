package io.highwater.replication;

import io.highwater.replication.InSyncReplicasProposal.Cause;
import io.highwater.replication.InSyncReplicasProposal.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A leader with followers, for tests. */
abstract class LeaderFixture {
    static final int MAX_LAG_MS = 1_000;
    final Brokers brokers = new Brokers();

    /** The latest proposal. */
    InSyncReplicasProposal asked = new InSyncReplicasProposal(0, 0, List.of(), Cause.LAGGING, List.of(), 0, 0);

    long nowMs = 100_000;

    LeaderReplica leader(int minInSync, List<Integer> assigned, List<Integer> inSync) {
        return new LeaderReplica(
                1,
                new Leadership(5, 7, assigned, inSync, List.of(), List.of()),
                brokers,
                new ReplicaSettings(minInSync, MAX_LAG_MS, -1),
                new LogBounds(0, 0, 0),
                0,
                nowMs);
    }

    List<InSyncReplicasProposal> fetch(LeaderReplica leader, int replicaId, long offset) {
        return ask(leader.onFollowerFetch(replicaId, offset, 0, -1, nowMs));
    }

    /** Stores the proposal in {@link #asked}, if there is one. */
    List<InSyncReplicasProposal> ask(List<InSyncReplicasProposal> proposals) {
        proposals.forEach(proposal -> asked = proposal);
        return proposals;
    }

    /** The proposal that the fetch of follower 2 has just made, as the leader holds it. */
    InSyncReplicasProposal proposal(LeaderReplica leader, long logEnd) {
        return new InSyncReplicasProposal(
                leader.leaderEpoch(),
                leader.partitionEpoch(),
                List.of(new Member(1, 11), new Member(2, -1)),
                Cause.CAUGHT_UP,
                List.of(leader.followers(nowMs).get(0)),
                logEnd,
                leader.highWatermark());
    }

    static final class Brokers implements Membership {
        final Set<Integer> inactive = new HashSet<>();
        final Set<Integer> silent = new HashSet<>();
        final Map<Integer, Long> epochs = new HashMap<>(Map.of(1, 11L, 2, 22L, 3, 33L));
        boolean isCutOff;
        boolean isStopping;

        @Override
        public boolean isStopping() {
            return isStopping;
        }

        @Override
        public boolean isSilent(int brokerId) {
            return silent.contains(brokerId);
        }

        @Override
        public boolean isCutOff() {
            return isCutOff;
        }

        @Override
        public boolean isActive(int brokerId) {
            return !inactive.contains(brokerId);
        }

        @Override
        public long brokerEpoch(int brokerId) {
            return epochs.getOrDefault(brokerId, -1L);
        }
    }

    static FetchPosition inEpoch(int leaderEpoch) {
        return new FetchPosition(1, leaderEpoch, 0, -1, 0, 0);
    }
}
