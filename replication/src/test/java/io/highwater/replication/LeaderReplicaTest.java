package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderReplicaTest extends LeaderFixture {
    @Test
    void aBrokerThatIsCutOffTakesRecordsOnlyWhereNoOtherCanLead() {
        brokers.isCutOff = true;

        assertThat(leader(1, List.of(1, 2), List.of(1, 2)).admit(1)).isEqualTo(Refusal.NOT_LEADER);
        assertThat(leader(2, List.of(1, 2), List.of(1)).admit(1)).isEqualTo(Refusal.NOT_LEADER);
        assertThat(leader(1, List.of(1, 2), List.of(1)).admit(1)).isNull();
        assertThat(leader(1, List.of(1), List.of(1)).admit(1)).isNull();
    }

    @Test
    void aSilentFollowerDoesNotJoinAlthoughItsFetchesArrive() {
        LeaderReplica leader = leader(1, List.of(1, 2, 3), List.of(1, 3));
        brokers.silent.add(2);
        leader.onFollowerDisconnected(2, nowMs);

        assertThat(fetch(leader, 2, 0)).isEmpty();
        brokers.silent.clear();
        assertThat(fetch(leader, 2, 0)).hasSize(1);
    }

    @Test
    void aSingleReplicaCommitsWhatItAppends() {
        LeaderReplica leader = leader(1, List.of(1), List.of(1));

        leader.onAppended(5, nowMs);

        assertThat(leader.highWatermark()).isEqualTo(5);
    }

    @Test
    void commitsWhatEveryInSyncReplicaHas() {
        LeaderReplica leader = leader(2, List.of(1, 2, 3), List.of(1, 2, 3));
        leader.onAppended(10, nowMs);

        fetch(leader, 2, 10);
        fetch(leader, 3, 7);

        assertThat(leader.highWatermark()).isEqualTo(7);
    }

    @Test
    void commitsNothingBeforeEveryInSyncReplicaHasFetched() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1, 2));

        leader.onAppended(10, nowMs);

        assertThat(leader.highWatermark()).isZero();
    }

    @Test
    void highWatermarkIsFrozenBelowMinInSync() {
        LeaderReplica leader = leader(2, List.of(1, 2, 3), List.of(1));

        leader.onAppended(10, nowMs);

        assertThat(leader.highWatermark()).isZero();
        assertThat(leader.admit(-1)).isEqualTo(Refusal.NOT_ENOUGH_REPLICAS);
        assertThat(leader.admit(1)).isNull();
        assertThat(leader.admit(0)).isNull();
    }

    @Test
    void minInSyncReplicasIsAtMostTheNumberOfReplicas() {
        LeaderReplica leader = leader(3, List.of(1), List.of(1));

        leader.onAppended(10, nowMs);

        assertThat(leader.admit(-1)).isNull();
        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    @Test
    void aLowerMinimumMovesTheHighWatermark() {
        LeaderReplica leader = leader(2, List.of(1, 2), List.of(1));
        leader.onAppended(10, nowMs += 2 * MAX_LAG_MS);

        leader.onSettings(new ReplicaSettings(1, MAX_LAG_MS, -1), nowMs);

        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    @Test
    void aReplicaAboutToJoinHoldsTheHighWatermarkBack() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));
        leader.onAppended(10, nowMs += 2 * MAX_LAG_MS);
        fetch(leader, 2, 10);
        leader.onProposalRefused(proposal(leader, 10), ProposalAnswer.REJECTED);

        leader.onAppended(20, nowMs + 1);

        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    /** While the producer waits, there may be no other event than the tick. */
    @Test
    void aReplicaAboutToJoinThatStopsFetchingNoLongerHoldsTheHighWatermarkBack() {
        LeaderReplica leader = leader(2, List.of(1, 2, 3), List.of(1, 2));
        fetch(leader, 3, 0);
        leader.onProposalRefused(asked, ProposalAnswer.REJECTED);
        leader.onAppended(10, nowMs);
        fetch(leader, 2, 10);
        leader.onTick(nowMs + MAX_LAG_MS);
        assertThat(leader.highWatermark()).isZero();

        leader.onTick(nowMs + MAX_LAG_MS + 1);

        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aReplicaThatHasHandedOverDoesNotHoldTheHighWatermarkBack(int leaderEpoch) {
        LeaderReplica leader = leader(2, List.of(1, 2, 3), List.of(1, 2, 3));
        fetch(leader, 3, 0);
        leader.onAppended(10, nowMs);
        fetch(leader, 2, 10);

        leader.onLeadership(
                new Leadership(leaderEpoch, 8, List.of(1, 2, 3), List.of(1, 2), List.of(), List.of()), nowMs);

        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    @Test
    void aFencedReplicaDoesNotHoldTheHighWatermarkBack() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));
        leader.onAppended(10, nowMs += 2 * MAX_LAG_MS);
        brokers.inactive.add(2);
        fetch(leader, 2, 10);

        leader.onAppended(20, nowMs + 1);

        assertThat(leader.highWatermark()).isEqualTo(20);
        assertThat(leader.pending()).isNull();
    }

    @Test
    void anEmptyLogMustBeginAtTheLeadersLogStart() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));
        leader.onAppended(10, nowMs);

        assertThat(leader.mayFetch(2, 22, new FetchPosition(1, 5, 10, -1, 10, 0)))
                .isEqualTo(Refusal.OFFSET_OUT_OF_RANGE);
        assertThat(leader.mayFetch(2, 22, new FetchPosition(1, 5, 0, -1, 0, 0))).isNull();
        assertThat(leader.mayFetch(2, 22, new FetchPosition(1, 5, 10, 4, 10, 0)))
                .as("its records were deleted")
                .isNull();
    }

    @Test
    void anInSyncReplicaWhoseRetentionWasFasterContinuesWhereItIs() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1, 2));
        leader.onAppended(10, nowMs);

        assertThat(leader.mayFetch(2, 22, new FetchPosition(1, 5, 10, -1, 10, 10)))
                .isNull();
        assertThat(leader.mayFetch(2, 23, new FetchPosition(1, 5, 10, -1, 10, 10)))
                .as("it has restarted, and may be eligible")
                .isEqualTo(Refusal.UNKNOWN_EPOCH);
        fetch(leader, 2, 10);
        assertThat(leader.mayFetch(2, 22, new FetchPosition(1, 5, 9, -1, 9, 9)))
                .as("it lacks a committed record")
                .isEqualTo(Refusal.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void noReplicaThatMayBeElectedGoesBackToTheLeadersLogStart() {
        FetchPosition emptied = new FetchPosition(1, 5, 10, -1, 10, 10);
        LeaderReplica leader = leader(2, List.of(1, 2), List.of(1, 2));
        leader.onAppended(10, nowMs);
        fetch(leader, 2, 10);
        leader.onAppended(11, nowMs);

        ask(leader.onTick(nowMs += 2 * MAX_LAG_MS));
        assertThat(leader.onAgreed(asked, 8, List.of(1), nowMs)).isTrue();
        assertThat(leader.mayFetch(2, 22, emptied)).as("before the metadata").isNull();
        leader.onLeadership(new Leadership(5, 8, List.of(1, 2), List.of(1), List.of(), List.of(), List.of(2)), nowMs);
        assertThat(leader.mayFetch(2, 22, emptied)).as("eligible").isNull();
        leader.onLeadership(new Leadership(5, 9, List.of(1, 2), List.of(1), List.of(), List.of()), nowMs);
        assertThat(leader.mayFetch(2, 22, emptied)).as("after its crash").isEqualTo(Refusal.OFFSET_OUT_OF_RANGE);
        assertThat(leader.onFollowerFetch(2, 11, 0, 22, nowMs)).hasSize(1);
        assertThat(leader.mayFetch(2, 22, emptied)).as("proposed").isNull();
        brokers.epochs.put(2, 23L);
        assertThat(leader.mayFetch(2, 23, emptied))
                .as("proposed before another crash")
                .isEqualTo(Refusal.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void anInSyncReplicaWithAnUnknownBrokerEpochDoesNotCountForCommits() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1, 2));
        leader.onAppended(10, nowMs);

        leader.onFollowerFetch(2, 10, 0, 23, nowMs);
        assertThat(leader.highWatermark()).isZero();

        brokers.epochs.put(2, 23L);
        leader.onLeadership(new Leadership(5, 8, List.of(1, 2), List.of(1, 2), List.of(), List.of()), nowMs);
        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    @Test
    void theLeaderEpochIsCheckedFirst() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));

        assertThat(leader.mayFetch(2, 21, inEpoch(4))).isEqualTo(Refusal.FENCED_EPOCH);
        assertThat(leader.mayFetch(9, 21, inEpoch(6))).isEqualTo(Refusal.UNKNOWN_EPOCH);
        assertThat(Refusal.of(4, true, 5, false)).isEqualTo(Refusal.FENCED_EPOCH);
        assertThat(Refusal.of(6, true, 5, false)).isEqualTo(Refusal.UNKNOWN_EPOCH);
        assertThat(Refusal.of(-1, true, 5, false)).isEqualTo(Refusal.NOT_LEADER);
        assertThat(Refusal.of(5, false, 5, false)).isNull();
    }

    @Test
    void aBrokerThatIsNotAReplicaMayNotFetch() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));

        assertThat(leader.mayFetch(9, -1, inEpoch(5))).isEqualTo(Refusal.NOT_ASSIGNED);
        assertThat(leader.mayFetch(9, -1, inEpoch(-1))).isEqualTo(Refusal.NOT_LEADER);
        assertThat(fetch(leader, 9, 0)).isEmpty();
    }

    @Test
    void aProposedJoinerCountsForCommitsAtOnce() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));
        fetch(leader, 2, 0);

        leader.onAppended(10, nowMs += 2 * MAX_LAG_MS);

        assertThat(leader.highWatermark()).isZero();
        fetch(leader, 2, 6);
        assertThat(leader.highWatermark()).isEqualTo(6);
    }

    @Test
    void aProposedJoinerDoesNotCountForMinInSyncReplicas() {
        LeaderReplica leader = leader(2, List.of(1, 2), List.of(1));
        fetch(leader, 2, 0);

        assertThat(leader.admit(-1)).isEqualTo(Refusal.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void olderMetadataIsIgnored() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));

        leader.onLeadership(new Leadership(5, 6, List.of(1, 2), List.of(1, 2), List.of(), List.of()), nowMs);

        assertThat(leader.inSyncReplicas()).containsExactly(1);
        assertThat(leader.partitionEpoch()).isEqualTo(7);
    }

    @Test
    void aNewEpochOfTheSameLeaderKeepsOffsetsAndRestartsTheLagTimes() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1, 2));
        leader.onAppended(10, nowMs);
        fetch(leader, 2, 4);
        nowMs += 10 * MAX_LAG_MS;

        leader.onLeadership(new Leadership(6, 8, List.of(1, 2), List.of(1, 2), List.of(), List.of()), nowMs);

        assertThat(leader.leaderEpoch()).isEqualTo(6);
        assertThat(leader.epochStartOffset()).isEqualTo(10);
        assertThat(leader.highWatermark()).isEqualTo(4);
        assertThat(leader.onTick(nowMs)).isEmpty();
    }

    @Test
    void aLeaderOutsideItsInSyncReplicasIsABug() {
        assertThatThrownBy(() -> leader(1, List.of(1, 2), List.of(2)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("leader 1 is not in sync");
    }

    @Test
    void aNewLeaderStartsWithItsKnownHighWatermark() {
        LeaderReplica leader = new LeaderReplica(
                1,
                new Leadership(5, 7, List.of(1, 2), List.of(1, 2), List.of(), List.of()),
                brokers,
                new ReplicaSettings(1, MAX_LAG_MS, -1),
                new LogBounds(3, 6, 10),
                10,
                nowMs);

        assertThat(leader.highWatermark()).isEqualTo(6);
    }

    @Test
    void aHigherLogStartRaisesTheHighWatermark() {
        LeaderReplica leader = leader(2, List.of(1, 2), List.of(1));
        leader.onAppended(10, nowMs);

        leader.onLogStartRaised(4);

        assertThat(leader.highWatermark()).isEqualTo(4);
    }

    @Test
    void aClockNearZeroDoesNotMakeFollowersCaughtUp() {
        nowMs = 0;
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));

        leader.onAppended(10, nowMs);

        assertThat(leader.highWatermark()).isEqualTo(10);
    }

    @Test
    void theLowWatermarkWaitsForActiveFollowersOnly() {
        LeaderReplica leader = leader(1, List.of(1, 2, 3), List.of(1, 2, 3));
        leader.onAppended(10, nowMs);
        leader.onFollowerFetch(2, 10, 2, -1, nowMs);
        leader.onFollowerFetch(3, 10, 5, -1, nowMs);
        leader.onLogStartRaised(7);

        assertThat(leader.lowWatermark()).isEqualTo(2);
        brokers.inactive.add(2);
        assertThat(leader.lowWatermark()).isEqualTo(5);
    }

    @Test
    void aLogEndBelowTheHighWatermarkIsAnError() {
        LeaderReplica leader = leader(1, List.of(1), List.of(1));
        leader.onAppended(10, nowMs);

        assertThatThrownBy(() -> leader.onAppended(9, nowMs)).isInstanceOf(IllegalStateException.class);
    }
}
