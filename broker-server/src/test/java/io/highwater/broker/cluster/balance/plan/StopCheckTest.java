package io.highwater.broker.cluster.balance.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StopCheckTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final StopCheck.Quorum WHOLE = new StopCheck.Quorum(true, Set.of(1, 2, 3), Set.of(1, 2, 3));

    /** Each ISR, each minimum, and each set of brokers that answer. */
    @Test
    void aNodeCanStopIfEnoughOtherReplicasAreInSyncAndAnswer() {
        for (int inSync = 1; inSync < 8; inSync++) {
            for (int answering = 0; answering < 8; answering++) {
                for (int min = 1; min <= 4; min++) {
                    PartitionFacts partition =
                            new PartitionFacts("a", 0, ALL, List.of(), List.of(), ids(inSync), 1, min, 0, Map.of());

                    StopCheck check = StopCheck.of(1, List.of(partition), Set.copyOf(ids(answering)), WHOLE);

                    boolean matters = (inSync & 1) != 0;
                    int others = Integer.bitCount(inSync & answering & 6);
                    assertThat(check.offline()).hasSize(matters && others == 0 ? 1 : 0);
                    assertThat(check.canStop()).isEqualTo(!matters || others >= Math.min(min, 3));
                }
            }
        }
    }

    @Test
    void theQuorumNeedsAMajorityOfTheOthers() {
        StopCheck.Quorum oneSilent = new StopCheck.Quorum(true, Set.of(1, 2, 3), Set.of(1, 2));
        StopCheck.Quorum leaderless = new StopCheck.Quorum(false, Set.of(1, 2, 3), Set.of(1));

        assertThat(StopCheck.of(1, List.of(), Set.of(), oneSilent).reasons())
                .containsExactly("The quorum would be lost: 1 of 3 controllers would answer, and it needs 2.");
        assertThat(StopCheck.of(3, List.of(), Set.of(), oneSilent).canStop()).isTrue();
        assertThat(StopCheck.of(4, List.of(), Set.of(), oneSilent).canStop()).isTrue();
        assertThat(StopCheck.of(4, List.of(), Set.of(), leaderless).canStop()).isFalse();
    }

    private static List<Integer> ids(int bits) {
        return ALL.stream().filter(id -> (bits >> (id - 1) & 1) != 0).toList();
    }
}
