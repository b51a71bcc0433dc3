package io.highwater.broker.cluster.balance.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.plan.StopCheck.Said;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StopCheckTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Said WELL = new Said(null, Set.of());
    private static final Said FULL = new Said("a disk is full", Set.of());
    private static final StopCheck.Quorum WHOLE = new StopCheck.Quorum(true, Set.of(1, 2, 3), Set.of(1, 2, 3));

    /** Each ISR, each minimum, each set of brokers that are well, and each way in which the rest are not. */
    @Test
    void aNodeCanStopIfTwoOtherReplicasAndTheMinimumAreInSyncAndWell() {
        for (int inSync = 1; inSync < 8; inSync++) {
            for (int well = 0; well < 8; well++) {
                for (int min = 1; min <= 4; min++) {
                    for (boolean restAnswers : List.of(false, true)) {
                        Map<Integer, Said> brokers = new HashMap<>();
                        ALL.stream().filter(id -> restAnswers).forEach(id -> brokers.put(id, FULL));
                        ids(well).forEach(id -> brokers.put(id, WELL));

                        StopCheck check = check(ALL, List.of(), ids(inSync), min, brokers);

                        boolean matters = (inSync & 1) != 0;
                        int others = Integer.bitCount(inSync & well & 6);
                        assertThat(check.offline()).hasSize(matters && others == 0 ? 1 : 0);
                        assertThat(check.canStop()).isEqualTo(!matters || (others == 2 && min <= 2));
                    }
                }
            }
        }
    }

    @Test
    void aBrokerThatDoesNotCountIsNamedWithItsReason() {
        assertThat(check(ALL, List.of(), ALL, 2, Map.of(2, WELL, 3, FULL)).reasons())
                .containsExactly(
                        "1 partition would fall below min.insync.replicas: a-0.",
                        "Broker 3 does not count: a disk is full.");
        assertThat(check(ALL, List.of(), ALL, 1, Map.of(2, WELL)).reasons())
                .containsExactly(
                        "1 partition would have only one copy in sync: a-0.",
                        "Broker 3 does not count: it does not answer.");
    }

    @Test
    void theBrokersThatStayMustReachEachOther() {
        assertThat(check(ALL, List.of(), ALL, 2, Map.of(2, WELL, 3, new Said(null, Set.of(2))))
                        .reasons())
                .contains("Broker 2 does not count: broker 3 cannot reach it.");
        assertThat(check(ALL, List.of(), ALL, 2, Map.of(2, WELL, 3, new Said(null, Set.of(2), Set.of(2))))
                        .reasons())
                .anyMatch(each ->
                        each.startsWith("Broker 2 does not count: it runs, but refuses the login of broker 3."));
        Said missesTheNode = new Said(null, Set.of(1));
        assertThat(check(ALL, List.of(), ALL, 2, Map.of(1, new Said(null, Set.of(2)), 2, missesTheNode, 3, WELL))
                        .canStop())
                .isTrue();
    }

    @Test
    void oneOfTwoReplicasMayStopIfTheMinimumIsOne() {
        List<Integer> two = List.of(1, 2);

        assertThat(check(two, List.of(), two, 1, Map.of(2, WELL)).canStop()).isTrue();
        assertThat(check(ALL, List.of(3), two, 1, Map.of(2, WELL)).canStop()).isTrue();
    }

    @Test
    void aReplicaThatIsBeingAddedRaisesTheMinimumAsItDoesForTheLeader() {
        List<Integer> four = List.of(1, 2, 3, 4);

        assertThat(check(four, List.of(3, 4), ALL, 3, Map.of(2, WELL, 3, WELL)).underMinIsr())
                .containsExactly("a-0");
    }

    private static StopCheck check(
            List<Integer> replicas, List<Integer> adding, List<Integer> inSync, int min, Map<Integer, Said> brokers) {
        var partition = new PartitionFacts("a", 0, replicas, adding, List.of(), inSync, 1, min, false, 0, Map.of());
        return StopCheck.of(1, List.of(partition), brokers, WHOLE);
    }

    @Test
    void theQuorumNeedsAMajorityOfTheOthers() {
        StopCheck.Quorum oneSilent = new StopCheck.Quorum(true, Set.of(1, 2, 3), Set.of(1, 2));
        StopCheck.Quorum leaderless = new StopCheck.Quorum(false, Set.of(1, 2, 3), Set.of(1));

        assertThat(StopCheck.of(1, List.of(), Map.of(), oneSilent).reasons())
                .containsExactly("The quorum would be lost: 1 of 3 controllers would answer, and it needs 2.");
        assertThat(StopCheck.of(3, List.of(), Map.of(), oneSilent).canStop()).isTrue();
        assertThat(StopCheck.of(4, List.of(), Map.of(), oneSilent).canStop()).isTrue();
        assertThat(StopCheck.of(4, List.of(), Map.of(), leaderless).canStop()).isFalse();
    }

    private static List<Integer> ids(int bits) {
        return ALL.stream().filter(id -> (bits >> (id - 1) & 1) != 0).toList();
    }
}
