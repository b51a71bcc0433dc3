package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower lags by time, not by the number of records that it lacks. */
class LagTest {
    private static final long MAX_LAG_MS = 30_000;

    private final LeaderReplica leader = new LeaderReplica(
            1,
            new Leadership(0, 0, List.of(1, 2), List.of(1, 2), List.of(), List.of()),
            new ActiveBrokers(),
            new ReplicaSettings(1, MAX_LAG_MS, -1),
            new LogBounds(0, 0, 0),
            0,
            0);

    @Test
    void aBurstOfRecordsRemovesNoFollower() {
        fetch(0, 0);
        leader.onAppended(4_000, 80);

        assertThat(leader.onTick(80)).isEmpty();
        assertThat(leader.onTick(MAX_LAG_MS)).isEmpty();
    }

    /**
     * Without new records a follower that does not fetch still counts as caught up. After the next record it does not.
     */
    @Test
    void aFrozenFollowerLagsOnlyAfterTheNextRecord() {
        fetch(0, 0);
        long quietMs = 40 * MAX_LAG_MS;
        assertThat(leader.onTick(quietMs)).isEmpty();

        leader.onAppended(1, quietMs);

        assertThat(leader.onTick(quietMs + MAX_LAG_MS + 1)).hasSize(1);
    }

    @Test
    void stepModeSkipsTheLimitOnlyForAFollowerThatHasLaggedLongEnough() {
        fetch(0, 0);
        leader.onAppended(1, 0);

        leader.skipLagLimit(1_000, 1_000);
        assertThat(leader.onTick(1_000)).isEmpty();

        leader.skipLagLimit(1_000, 1_001);
        assertThat(leader.onTick(1_001)).singleElement().asString().contains("lagMs=1001,");
    }

    private void fetch(long fetchOffset, long nowMs) {
        leader.onFollowerFetch(2, fetchOffset, 0, -1, nowMs);
    }
}
