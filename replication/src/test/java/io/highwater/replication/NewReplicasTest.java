package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A partition with one replica and a minimum of two gets the replicas 2 and 3. */
class NewReplicasTest extends LeaderFixture {
    private static final short ALL = -1;

    @Test
    void writesGoOnWhileTheyAreCopied() {
        LeaderReplica leader = leaderWith(List.of(1), List.of());

        leader.onAppended(5, nowMs);

        assertThat(leader.admit(ALL)).isNull();
        assertThat(leader.highWatermark()).isEqualTo(5);
    }

    @Test
    void writesWaitWhileTheFirstJoins() {
        LeaderReplica leader = leaderWith(List.of(1), List.of());
        assertThat(fetch(leader, 2, 0)).hasSize(1);

        leader.onAppended(5, nowMs);
        fetch(leader, 2, 5);

        assertThat(leader.admit(ALL)).isNull();
        assertThat(leader.highWatermark()).isZero();
        leader.onAgreed(asked, 8, List.of(1, 2), nowMs);
        assertThat(leader.highWatermark()).isEqualTo(5);
    }

    @Test
    void oneThatIsRejectedCountsNoMore() {
        LeaderReplica leader = leaderWith(List.of(1), List.of());
        fetch(leader, 2, 0);

        leader.onProposalRefused(asked, ProposalAnswer.REJECTED);

        assertThat(leader.minInSyncReplicas()).isEqualTo(1);
    }

    @Test
    void oneThatHasLeftTheIsrCountsBeforeTheMetadataCallItEligible() {
        LeaderReplica leader = leaderWith(List.of(1, 2), List.of());
        leader.onAppended(5, nowMs);
        nowMs += 2 * MAX_LAG_MS;
        ask(leader.onTick(nowMs));

        leader.onAgreed(asked, 8, List.of(1), nowMs);

        assertThat(leader.admit(ALL)).isEqualTo(Refusal.NOT_ENOUGH_REPLICAS);
        assertThat(leader.highWatermark()).isZero();
    }

    @Test
    void aNewLeaderCountsOneThatIsEligible() {
        assertThat(leaderWith(List.of(1), List.of(2)).admit(ALL)).isEqualTo(Refusal.NOT_ENOUGH_REPLICAS);
    }

    @Test
    void compactionWaitsForACopyWhileItAdvancesAndUpToALimit() {
        LeaderReplica leader = leaderWith(List.of(1), List.of());
        brokers.inactive.add(3);
        leader.onAppended(1_000_000, nowMs);
        long beganMs = nowMs;
        for (long offset = 1; nowMs - beganMs <= FollowerProgress.MAX_COPY_MS; offset++) {
            fetch(leader, 2, offset);
            assertThat(leader.removableBelow(nowMs)).isEqualTo(offset);
            nowMs += FollowerProgress.MAX_COPY_PAUSE_MS;
        }
        fetch(leader, 2, 500_000);
        assertThat(leader.removableBelow(nowMs)).isEqualTo(Long.MAX_VALUE);

        fetch(leader, 2, 0);
        assertThat(leader.removableBelow(nowMs)).as("a new copy").isZero();
        nowMs += FollowerProgress.MAX_COPY_PAUSE_MS + 1;
        fetch(leader, 2, 0);
        assertThat(leader.removableBelow(nowMs)).as("a copy that stands still").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void compactionDoesNotWaitForAFollowerThatIsInSync() {
        LeaderReplica leader = leaderWith(List.of(1, 2), List.of());
        leader.onAppended(10, nowMs);

        fetch(leader, 2, 3);
        fetch(leader, 3, 2);
        assertThat(leader.removableBelow(nowMs)).isEqualTo(2);
        brokers.inactive.add(3);

        assertThat(leader.removableBelow(nowMs)).isEqualTo(Long.MAX_VALUE);
    }

    private LeaderReplica leaderWith(List<Integer> inSync, List<Integer> eligible) {
        return new LeaderReplica(
                1,
                new Leadership(5, 7, List.of(1, 2, 3), inSync, List.of(2, 3), List.of(), eligible),
                brokers,
                new ReplicaSettings(2, MAX_LAG_MS, -1),
                new LogBounds(0, 0, 0),
                0,
                nowMs);
    }
}
