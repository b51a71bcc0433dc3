package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.server.common.KRaftVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumStateFileTest {
    private static final ReplicaKey VOTED = ReplicaKey.of(2, Uuid.fromString("J8aAPcfLQt2bqs1JT_rMgQ"));

    @TempDir
    Path directory;

    @ParameterizedTest(name = "{0} as {1}")
    @MethodSource("states")
    void theFileIsTheSameAsKafkas(ElectionState state, KRaftVersion format) throws IOException {
        Path kafkas = directory.resolve("kafkas");
        new FileQuorumStateStore(kafkas.toFile()).writeElectionState(state, format);
        QuorumStateFile ours = new QuorumStateFile(directory);

        ours.writeElectionState(ElectionState.withUnknownLeader(1, Set.of()), format);
        ours.writeElectionState(state, format);

        assertThat(ours.path()).hasSameTextualContentAs(kafkas);
        assertThat(ours.readElectionState()).isEqualTo(new FileQuorumStateStore(kafkas.toFile()).readElectionState());
    }

    static Stream<Arguments> states() {
        return Stream.of(KRaftVersion.values())
                .flatMap(format -> Stream.of(
                                ElectionState.withUnknownLeader(7, Set.of(1, 2, 3)),
                                ElectionState.withVotedCandidate(8, VOTED, Set.of(1, 2, 3)),
                                ElectionState.withElectedLeader(9, 3, Optional.of(VOTED), Set.of(3)),
                                ElectionState.withElectedLeader(Integer.MAX_VALUE, 1, Optional.empty(), Set.of()))
                        .map(state -> arguments(state, format)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderWithoutAnAddressIsForgottenButNoSecondVoteIsFree(boolean hasVoted) {
        QuorumStateFile file = new QuorumStateFile(directory, leaderId -> false);
        file.writeElectionState(
                ElectionState.withElectedLeader(9, 3, hasVoted ? Optional.of(VOTED) : Optional.empty(), Set.of()),
                KRaftVersion.LATEST_PRODUCTION);

        ElectionState read = file.readElectionState().orElseThrow();

        assertThat(read.hasLeader()).isFalse();
        assertThat(read.epoch()).isEqualTo(9);
        assertThat(read.votedKey().id()).isEqualTo(hasVoted ? VOTED.id() : 3);
    }

    @Test
    void aClearedFileIsGone() throws IOException {
        QuorumStateFile file = new QuorumStateFile(directory);
        file.writeElectionState(ElectionState.withUnknownLeader(1, Set.of()), KRaftVersion.LATEST_PRODUCTION);

        file.clear();

        assertThat(file.readElectionState()).isEmpty();
        try (Stream<Path> left = Files.list(directory)) {
            assertThat(left).isEmpty();
        }
    }
}
