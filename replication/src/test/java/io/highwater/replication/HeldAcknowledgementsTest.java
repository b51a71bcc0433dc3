package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader lets a write with {@code acks=1} wait for its commit. */
class HeldAcknowledgementsTest extends LeaderFixture {
    @Test
    void itHoldsThemWhileItExpectsASuccessor() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1, 2));
        assertThat(leader.holdsAcknowledgements(nowMs)).isFalse();

        leader.expectSuccessor(nowMs);

        long endMs = nowMs + LeaderReplica.SUCCESSOR_EXPECTED_MS;
        assertThat(leader.holdsAcknowledgements(endMs - 1)).isTrue();
        assertThat(leader.holdsAcknowledgements(endMs)).isFalse();
    }

    @Test
    void itHoldsThemAsLongAsItsProposalMayEndItsOwnAssignment() {
        LeaderReplica leader = new LeaderReplica(
                1,
                new Leadership(5, 7, List.of(1, 2), List.of(1), List.of(2), List.of(1)),
                brokers,
                new ReplicaSettings(1, MAX_LAG_MS, -1),
                new LogBounds(0, 0, 0),
                0,
                nowMs);

        assertThat(fetch(leader, 2, 0)).hasSize(1);

        long laterMs = nowMs + LeaderReplica.SUCCESSOR_EXPECTED_MS;
        assertThat(leader.holdsAcknowledgements(laterMs)).isTrue();
        leader.onProposalRefused(asked, ProposalAnswer.REJECTED);
        assertThat(leader.holdsAcknowledgements(laterMs)).isFalse();
    }

    @Test
    void anotherProposalHoldsNone() {
        LeaderReplica leader = leader(1, List.of(1, 2), List.of(1));

        assertThat(fetch(leader, 2, 0)).hasSize(1);

        assertThat(leader.holdsAcknowledgements(nowMs)).isFalse();
    }

    @Test
    void aBrokerThatStopsHoldsThemIfAFollowerCanCommitThem() {
        brokers.isStopping = true;

        assertThat(leader(2, List.of(1, 2), List.of(1, 2)).holdsAcknowledgements(nowMs))
                .isTrue();
        assertThat(leader(1, List.of(1, 2), List.of(1)).holdsAcknowledgements(nowMs))
                .isFalse();
        assertThat(leader(3, List.of(1, 2, 3), List.of(1, 2)).holdsAcknowledgements(nowMs))
                .isFalse();
    }
}
