package io.highwater.broker.cluster.balance.plan;

import static io.highwater.broker.cluster.balance.plan.ModelCluster.ACTIONS;
import static io.highwater.broker.cluster.balance.plan.ModelCluster.DEAD_AFTER_MS;
import static io.highwater.broker.cluster.balance.plan.ModelCluster.RATE;
import static io.highwater.broker.cluster.balance.plan.ModelCluster.STEP_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.ModelCluster.Partition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

/** Single cases, many of which have been bugs of other balancers. */
@NullUnmarked
class MoveSchedulerTest {
    private static final long LARGE = 100 * RATE;

    @Test
    void aNewBrokerGetsItsShareOfReplicasAndLeadersAndASecondRunMovesNothing() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 12, 3, 3, 100);

        cluster.balance = true;
        cluster.settle();
        int reassignments = cluster.reassignments;
        cluster.balance = true;
        cluster.settle();

        assertThat(cluster.counts()).containsOnly(9);
        assertThat(cluster.leaderCounts()).containsOnly(3);
        assertThat(cluster.copies).isEqualTo(9);
        assertThat(cluster.reassignments).isEqualTo(reassignments);
        assertThat(cluster.balance).isFalse();
    }

    @Test
    void aBalancedClusterGetsNoMove() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);

        cluster.balance = true;

        assertThat(cluster.settle().reassignments).isZero();
    }

    @Test
    void nothingMovesUnaskedByDefault() {
        ModelCluster cluster = ModelCluster.of(5).topic("a", 12, 3, 3, 100);

        cluster.setUp(1, false);

        assertThat(cluster.run(2 * DEAD_AFTER_MS).reassignments).isZero();
    }

    @Test
    void aClusterWithoutRecordsIsPlannedAtOnce() {
        ModelCluster cluster = ModelCluster.of(2).topic("a", 4, 1, 1, 0);

        cluster.balance = true;

        assertThat(cluster.run(STEP_MS).copies).isEqualTo(2);
    }

    @Test
    void aRollingRestartMovesNothing() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
        cluster.automatic = true;

        for (int id = 1; id <= 4; id++) {
            cluster.setUp(id, false);
            cluster.run(DEAD_AFTER_MS - STEP_MS).setUp(id, true);
            cluster.run(DEAD_AFTER_MS);
        }

        assertThat(cluster.reassignments).isZero();
    }

    @Test
    void aDeadBrokerIsReplacedAfterTheDelayAndFillsAgainIfItReturns() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
        cluster.automatic = true;
        cluster.setUp(2, false);

        assertThat(cluster.run(DEAD_AFTER_MS).reassignments).isZero();
        assertThat(cluster.settle().counts()).containsExactly(8, 0, 8, 8);
        cluster.setUp(2, true);

        assertThat(cluster.run(DEAD_AFTER_MS).settle().counts()).containsOnly(6);
    }

    @Test
    void theReplicasOfAFailedDiskAreRebuiltAfterTheDelayOrOnRequest() {
        for (boolean automatic : List.of(true, false)) {
            ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
            cluster.automatic = automatic;
            List.of("a-1", "a-2", "a-3").forEach(name -> cluster.failReplica(cluster.partitions.get(name), 4));

            assertThat(cluster.run(automatic ? DEAD_AFTER_MS : STEP_MS).reassignments)
                    .isZero();
            cluster.balance = !automatic;
            cluster.settle();

            assertThat(cluster.partitions.values()).allMatch(each -> each.inSync.size() == 3);
            assertThat(cluster.counts()).containsOnly(6);
            assertThat(cluster.status).isEqualTo(MoveStatus.IDLE);
        }
    }

    @Test
    void aReplicaOfAFailedDiskThatCannotBeRebuiltDoesNotHoldUpTheBalance() {
        ModelCluster cluster = ModelCluster.of(2);
        cluster.failReplica(cluster.add("everywhere", 100, 1, 2), 2);
        cluster.failReplica(cluster.add("alone", 100, 2), 2);
        cluster.skip(DEAD_AFTER_MS);

        cluster.balance = true;
        cluster.run(STEP_MS);

        assertThat(cluster.balance).isFalse();
        assertThat(cluster.problems()).anyMatch(each -> each.contains("everywhere-0 cannot move: too few brokers"));
    }

    @Test
    void aReplicaWithNowhereToGoHoldsUpNeitherOtherPartitionsNorADrain() {
        ModelCluster cluster = ModelCluster.of(4).topic("b", 8, 1, 1, 100);
        Partition partition = cluster.add("a", 100, 3, 2, 1);
        cluster.failReplica(partition, 3);
        cluster.skip(DEAD_AFTER_MS);

        cluster.automatic = true;
        cluster.balance = true;
        cluster.drain(1);
        cluster.settle();

        assertThat(partition.replicas).containsExactlyInAnyOrder(2, 3, 4);
        assertThat(cluster.counts()).containsExactlyInAnyOrder(0, 3, 4, 4);
        assertThat(cluster.balance).isFalse();
    }

    @Test
    void aReplicaThatRecoversGetsItsTimeEvenOnRequest() {
        for (boolean automatic : List.of(true, false)) {
            ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
            Partition partition = cluster.partitions.get("a-1");
            partition.isRecovering = true;
            cluster.failReplica(partition, 4);
            cluster.automatic = automatic;

            cluster.balance = true;
            assertThat(cluster.run(DEAD_AFTER_MS).copies).isZero();
            cluster.balance = !automatic;

            assertThat(cluster.settle().partitions.values()).allMatch(each -> each.inSync.size() == 3);
        }
    }

    @Test
    void theFailedDisksOfARackOrOfHalfTheBrokersAreRebuiltOnlyOnRequest() {
        for (boolean ofRack : List.of(true, false)) {
            ModelCluster cluster = ofRack ? ModelCluster.inRacks("a", "a", "b", "b", "c", "c") : ModelCluster.of(4);
            Partition first = cluster.add("a", 100, 1, 3);
            Partition second = cluster.add("a", 100, 4, 2);
            cluster.automatic = true;

            cluster.failReplica(first, 1);
            cluster.run(5 * STEP_MS).failReplica(second, 2);

            assertThat(cluster.run(2 * DEAD_AFTER_MS).copies).isZero();
            assertThat(cluster.problems()).anyMatch(each -> each.contains("are down or have offline replicas"));
            cluster.balance = true;
            assertThat(cluster.settle().partitions.values()).allMatch(each -> each.inSync.size() == 2);
        }
    }

    @Test
    void aDeadBrokerAndAFailedDiskCountTogetherAsAnOutage() {
        ModelCluster cluster = ModelCluster.of(4);
        cluster.add("a", 100, 1, 3);
        cluster.failReplica(cluster.add("a", 100, 4, 2), 2);
        cluster.setUp(1, false);
        cluster.automatic = true;

        assertThat(cluster.run(2 * DEAD_AFTER_MS).copies).isZero();
    }

    @Test
    void aMoveToADiskThatFailsIsCancelledAndStartsAgain() {
        ModelCluster cluster = ModelCluster.of(2);
        Partition partition = cluster.add("a", LARGE, 1);
        cluster.automatic = true;
        cluster.drain(1);

        cluster.run(3 * STEP_MS).failReplica(partition, 2);

        assertThat(cluster.run(DEAD_AFTER_MS + STEP_MS).settle().counts()).containsExactly(0, 1);
    }

    @Test
    void aLostRackStartsNoCopy() {
        ModelCluster cluster =
                ModelCluster.inRacks("a", "b", "c", "a", "b", "c").topic("t", 12, 3, 6, 100);
        cluster.automatic = true;

        List.of(3, 6).forEach(id -> cluster.setUp(id, false));

        assertThat(cluster.run(3 * DEAD_AFTER_MS).reassignments).isZero();
        assertThat(cluster.problems()).hasSize(2).allMatch(each -> each.contains("all brokers of its rack are down"));
    }

    @Test
    void halfTheBrokersGoneStartNoCopy() {
        ModelCluster cluster = ModelCluster.of(8).topic("t", 16, 3, 8, 100);
        cluster.automatic = true;

        List.of(1, 3, 5, 7).forEach(id -> cluster.setUp(id, false));

        assertThat(cluster.run(3 * DEAD_AFTER_MS).reassignments).isZero();
        assertThat(cluster.problems()).allMatch(each -> each.contains("4 of 8 brokers are down"));
        assertThat(cluster.status.stalled()).isTrue();
    }

    @Test
    void aPartitionIsSpreadOverRacksAgainWhenOneReturns() {
        ModelCluster cluster = ModelCluster.inRacks("a", "b", "c", "a");
        Partition partition = cluster.add("t", 100, 1, 2, 4);

        cluster.automatic = true;
        cluster.run(DEAD_AFTER_MS);

        assertThat(partition.replicas).contains(2, 3);
    }

    @Test
    void aDrainIsRefusedWithItsReason() {
        ModelCluster three = ModelCluster.of(3).topic("a", 2, 3, 3, 100);
        ModelCluster racks = ModelCluster.inRacks("a", "b", "c", "a").topic("a", 1, 3, 3, 100);
        ModelCluster full = ModelCluster.of(4).topic("a", 2, 3, 3, 100);
        full.brokers.get(4).limitBytes = 150;
        ModelCluster cordoned = ModelCluster.of(4).topic("a", 1, 3, 3, 100);
        cordoned.brokers.get(4).cordoned = true;

        assertThat(refusal(three, 9, false)).isEqualTo("There is no broker 9; the brokers are [1, 2, 3].");
        assertThat(refusal(three, 3, false))
                .isEqualTo("Partitions a-0, a-1 cannot move: too few brokers remain for 3 replicas.");
        assertThat(refusal(racks, 3, false)).contains("too few racks remain");
        assertThat(refusal(racks, 3, true)).isNull();
        assertThat(refusal(racks, 1, false)).isNull();
        assertThat(refusal(full, 3, false)).contains("broker 4 has no room");
        assertThat(refusal(cordoned, 3, false)).contains("broker 4 is cordoned");
        assertThat(refusal(ModelCluster.of(1), 1, false)).isEqualTo("No broker would remain.");
    }

    @Test
    void balancingIsRefusedWhileABrokerIsDownOrTheNewOneIsFull() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 4, 3, 3, 100);
        cluster.brokers.get(4).limitBytes = 99;

        String full = PlanPreview.ofBalance(cluster.state(), cluster.requests(), cluster.settings())
                .refusal();
        cluster.setUp(2, false);
        String down = PlanPreview.ofBalance(cluster.state(), cluster.requests(), cluster.settings())
                .refusal();

        assertThat(full).contains("Broker 4 stays below its share");
        assertThat(down).contains("broker 2 is down");
    }

    @Test
    void aCordonedBrokerIsNotDrained() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
        cluster.brokers.get(4).cordoned = true;

        cluster.automatic = true;

        assertThat(cluster.run(DEAD_AFTER_MS).reassignments).isZero();
    }

    @Test
    void aMoveThatIsAlwaysRefusedStaysStalled() {
        ModelCluster cluster = ModelCluster.of(2).topic("a", 1, 1, 1, 1);
        cluster.drain(1);
        cluster.step(ACTIONS, true);

        for (int step = 0; step < 100; step++) {
            cluster.step(ACTIONS, true);
            assertThat(cluster.status.stalled()).isTrue();
        }
    }

    @Test
    void aMoveThatStartsAlthoughItsRequestTimedOutIsStillThrottled() {
        ModelCluster cluster = ModelCluster.of(2);
        Partition partition = cluster.add("a", LARGE, 1);
        cluster.drain(1);
        cluster.step(ACTIONS, true);

        cluster.run(2 * STEP_MS).reassign(partition, List.of(2));

        assertThat(cluster.run(STEP_MS).status.running()).hasSize(1);
    }

    @Test
    void partitionsThatStayOfflineDoNotHoldUpTheBalance() {
        ModelCluster cluster = ModelCluster.of(2).topic("a", 3, 1, 1, 100);
        cluster.add("a", 0, 1).leader = -1;
        cluster.skip(DEAD_AFTER_MS);

        cluster.balance = true;

        assertThat(cluster.settle().counts()).containsExactly(2, 2);
    }

    @Test
    void aDeadBrokerIsDrainedAndUnregistered() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
        cluster.setUp(4, false);

        cluster.drains.put(4, new Drain(true, false));
        cluster.run(DEAD_AFTER_MS);

        assertThat(cluster.counts()).containsExactly(8, 8, 8, 0);
        assertThat(cluster.brokers.get(4).registered).isFalse();
        assertThat(cluster.drains).isEmpty();
    }

    @Test
    void anOnlyReplicaOnADeadBrokerIsReportedOnceAndTheOthersMove() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 8, 3, 4, 100);
        cluster.add("alone", 100, 4);
        cluster.setUp(4, false);

        cluster.drain(4);
        cluster.settle();

        assertThat(cluster.count(4)).isOne();
        assertThat(cluster.problems())
                .containsExactly(
                        "Partition alone-0 cannot move: no replica can lead, so there is nothing to copy from.");
        assertThat(cluster.status.stalled()).isTrue();
    }

    @Test
    void theStatusCountsMovesThatWereNeverTriedAndOnlyAFewRun() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 30, 3, 3, LARGE);

        cluster.drain(3);
        cluster.run(5 * STEP_MS);

        assertThat(cluster.status.running()).hasSize(cluster.maxMoves);
        assertThat(cluster.status.movesLeft()).isEqualTo(30);
        assertThat(cluster.status.bytesLeft()).isEqualTo(30 * LARGE - 4 * RATE);
    }

    @Test
    void aDrainEndsAlthoughProducersWriteFasterThanTheSetting() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 3, 3, 3, 10 * RATE);
        cluster.partitions.values().forEach(partition -> partition.inflow = 5 * RATE);

        cluster.drain(3);

        assertThat(cluster.settle().count(3)).isZero();
    }

    @Test
    void drainingComesBeforeBalancingWhichPutsNothingOnTheDrainedBroker() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 12, 1, 2, LARGE);
        Partition last = cluster.add("z", LARGE, 3);
        cluster.maxMoves = 1;

        cluster.drain(3);
        cluster.balance = true;
        cluster.run(STEP_MS);

        assertThat(last.removing).containsExactly(3);
        assertThat(cluster.settle().count(3)).isZero();
    }

    @Test
    void aCancelledDrainLeavesTheReplicasWhereTheyWere() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 3, 3, 3, LARGE);
        cluster.drain(3);
        cluster.run(3 * STEP_MS);

        cluster.drains.clear();

        assertThat(cluster.settle().counts()).containsExactly(3, 3, 3, 0);
        assertThat(cluster.status).isEqualTo(MoveStatus.IDLE);
    }

    @Test
    void aMoveIsNotCancelledWhileItsOriginalReplicasAreOffline() {
        ModelCluster cluster = ModelCluster.of(2);
        Partition partition = cluster.add("a", LARGE, 1);
        cluster.drain(1);
        cluster.run(3 * STEP_MS).setUp(1, false);
        partition.bytes = 0; // nobody tells its size

        cluster.drains.clear();
        assertThat(cluster.run(5 * STEP_MS).status.bytesLeft()).isPositive();
        partition.bytes = LARGE;
        assertThat(partition.adding).containsExactly(2);
        cluster.setUp(1, true);

        assertThat(cluster.settle().counts()).containsExactly(1, 0);
    }

    @Test
    void aMoveToABrokerThatDiesSaysSoAndThenGoesElsewhere() {
        ModelCluster cluster = ModelCluster.of(3);
        cluster.add("a", LARGE, 1);
        cluster.drain(1);
        cluster.run(3 * STEP_MS).setUp(2, false);

        assertThat(cluster.run(STEP_MS).problems()).containsExactly("Partition a-0 cannot move: broker 2 is down.");
        assertThat(cluster.run(DEAD_AFTER_MS).settle().counts()).containsExactly(0, 0, 1);
    }

    @Test
    void aTopicIsDeletedDuringItsMove() {
        ModelCluster cluster = ModelCluster.of(4).topic("a", 2, 3, 3, LARGE).topic("b", 2, 3, 3, 1);
        cluster.drain(3);
        cluster.run(3 * STEP_MS);

        cluster.partitions.keySet().removeIf(name -> name.startsWith("a"));

        assertThat(cluster.run(5 * STEP_MS).count(3)).isZero();
        assertThat(cluster.status).isEqualTo(MoveStatus.IDLE);
    }

    @Test
    void somebodyElsesReassignmentIsLeftAlone() {
        ModelCluster cluster = ModelCluster.of(4);
        Partition partition = cluster.add("a", LARGE, 1, 2);
        cluster.reassign(partition, List.of(1, 3));

        cluster.drain(3);
        cluster.run(5 * STEP_MS);

        assertThat(cluster.reassignments).isZero();
        assertThat(cluster.status.running()).isEmpty();
        assertThat(cluster.problems()).singleElement().asString().contains("another tool");
        assertThat(cluster.run(LARGE / RATE * STEP_MS).settle().count(3)).isZero();
    }

    @Test
    void theBalancerDiesAtEachStepAndNoThrottleStaysBehind() {
        for (int round = 0; round < 12; round++) {
            for (int actions = 0; actions < ACTIONS; actions++) {
                ModelCluster cluster = ModelCluster.of(4).topic("a", 4, 3, 3, RATE);
                cluster.drain(3);

                cluster.run(round * STEP_MS).step(actions, false);
                cluster.settle();

                assertThat(cluster.status).isEqualTo(MoveStatus.IDLE);
                assertThat(cluster.counts()).containsExactly(4, 4, 0, 4);
                assertThat(cluster.copies).isEqualTo(4);
            }
        }
    }

    @Test
    void aRefusalOfTheControllerIsShownAndTriedAgain() {
        ModelCluster cluster = ModelCluster.of(2).topic("a", 1, 1, 1, 1);
        cluster.drain(1);

        cluster.step(ACTIONS, true);

        assertThat(cluster.run(STEP_MS).problems()).singleElement().asString().contains("refused it (not now)");
        assertThat(cluster.run(MoveScheduler.RETRY_MS).count(1)).isZero();
    }

    @Test
    void aTopicPrefersARackForItsLeaders() {
        ModelCluster cluster = ModelCluster.inRacks("a", "b", "a", "b").topic("t", 8, 2, 4, 100);
        cluster.leaderRacks = Map.of("t", "b");

        cluster.balance = true;

        assertThat(cluster.settle().leaderCounts()).containsExactly(0, 4, 0, 4);
        assertThat(cluster.copies).isZero();
    }

    @Test
    void aPartitionBelowItsMinimumMovesOnlyIfItsLeaderWouldGoOnWriting() {
        ModelCluster cluster = ModelCluster.of(2).topic("a", 2, 1, 1, 100);
        cluster.partitions.values().forEach(partition -> partition.minInSync = 2);
        cluster.partitions.values().forEach(partition -> partition.leaderWaitsForCopies = true);
        cluster.automatic = true;
        assertThat(cluster.run(DEAD_AFTER_MS).reassignments).isZero();

        cluster.partitions.values().forEach(partition -> partition.leaderWaitsForCopies = false);

        assertThat(cluster.run(DEAD_AFTER_MS).reassignments).isOne();
        assertThat(PlanPreview.ofBalance(cluster.state(), cluster.requests(), cluster.settings())
                        .notes())
                .isEmpty();
    }

    private static String refusal(ModelCluster cluster, int broker, boolean fewerRacks) {
        return PlanPreview.ofDrain(
                        broker, new Drain(false, fewerRacks), cluster.state(), cluster.requests(), cluster.settings())
                .refusal();
    }
}
