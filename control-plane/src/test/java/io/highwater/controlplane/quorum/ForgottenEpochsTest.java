package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.junit.jupiter.api.Test;

class ForgottenEpochsTest {
    @Test
    void aLeaderIsNewIfItsEpochIsNewerOrKnownWithoutALeader() {
        LeaderAndEpoch known = new LeaderAndEpoch(OptionalInt.of(3), 5);
        LeaderAndEpoch withoutLeader = new LeaderAndEpoch(OptionalInt.empty(), 5);

        assertThat(ForgottenEpochs.isNewTo(known, 3, 6)).isTrue();
        assertThat(ForgottenEpochs.isNewTo(withoutLeader, 3, 5)).isTrue();
        assertThat(ForgottenEpochs.isNewTo(known, 3, 5)).isFalse();
        assertThat(ForgottenEpochs.isNewTo(withoutLeader, 3, 4)).isFalse();
    }
}
