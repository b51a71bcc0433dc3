package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How long a producer with acks=all waits when a broker is killed. Measurements check the median: a busy machine
 * may be slow once, but a cluster that waits for the end of a session is slow each time.
 */
class FirstAcksIT {
    private static final Duration OFTEN = Duration.ofMillis(5);
    private static final int KILLS = Integer.getInteger("highwater.kills", 3);
    private static final long LEADER_MS = 3_000;
    private static final long FOLLOWER_MS = 1_000;

    /** Each way to notice a death by a timeout takes longer than the test waits. */
    private static final String NO_TIMEOUTS = """
        broker.heartbeat.interval.ms=600000
        broker.session.timeout.ms=3600000
        controller.quorum.fetch.timeout.ms=3600000
        replica.lag.time.max.ms=3600000
        """;

    /** A killed broker keeps its session here and cannot return, so the first two victims are extra brokers. */
    @Test
    @Tag("long")
    void writesContinueWithoutWaitingForATimeout(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory, NO_TIMEOUTS)) {
            int follower = cluster.startBroker().id();
            int leader = cluster.startBroker().id();
            try (LoadedPartition partition = new LoadedPartition(cluster, LoadedPartition.SELDOM)) {
                int controller = partition.controller();

                partition.kill(follower, controller);
                partition.kill(leader, leader);
                partition.kill(controller, controller);
            }
        }
    }

    @Test
    @Tag("long")
    void theDeathOfAVoterThatIsNotTheActiveControllerNeedsNoTimeoutEither(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory, NO_TIMEOUTS);
                LoadedPartition partition = new LoadedPartition(cluster, LoadedPartition.SELDOM)) {
            int voter = partition.otherVoter(0);

            partition.kill(voter, voter);
        }
    }

    @Test
    @Tag("measure")
    void theFirstAcknowledgementComesSoonAfterTheDeathOfALeader(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory);
                LoadedPartition partition = new LoadedPartition(cluster, OFTEN)) {
            List<Long> waits = new ArrayList<>();
            for (int i = 0; i < KILLS; i++) {
                int controller = partition.controller();
                int leader = partition.otherVoter(i);
                partition.moveTo(leader);

                waits.add(waitAfterTheDeathOf(leader, "controller " + controller + " lives", cluster, partition));

                partition.revive(leader);
            }
            report("leader, the active controller lives", waits);
            assertThat(median(waits)).as("%s", waits).isLessThanOrEqualTo(LEADER_MS);
        }
    }

    @Test
    @Tag("measure")
    void theDeathOfAFollowerDelaysAcknowledgementsLittle(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory);
                LoadedPartition partition = new LoadedPartition(cluster, OFTEN)) {
            List<Long> stalls = new ArrayList<>();
            for (int i = 0; i < KILLS; i++) {
                int follower = partition.otherVoter(i);
                partition.moveTo(partition.controller());

                stalls.add(partition.acks.longestGap(() -> {
                    cluster.node(follower).kill();
                    Conditions.awaitIsr(cluster.admin(), LoadedPartition.PARTITION.topic(), SoakCluster.SIZE - 1);
                    partition.awaitWrites();
                }));

                partition.revive(follower);
            }
            report("follower", stalls);
            assertThat(median(stalls)).as("%s", stalls).isLessThanOrEqualTo(FOLLOWER_MS);
        }
    }

    /** Has no limit, because the quorum first elects a controller, after its own timeouts. */
    @Test
    @Tag("measure")
    void writesContinueAfterTheDeathOfALeaderThatIsTheActiveController(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory);
                LoadedPartition partition = new LoadedPartition(cluster, OFTEN)) {
            List<Long> waits = new ArrayList<>();
            for (int i = 0; i < Math.max(1, KILLS / 2); i++) {
                int leader = partition.controller();
                partition.moveTo(leader);

                waits.add(waitAfterTheDeathOf(leader, "which is the active controller", cluster, partition));

                partition.revive(leader);
            }
            report("leader and active controller", waits);
            assertThat(waits).isNotEmpty();
        }
    }

    /** Kills the leader, prints a timeline and returns the longest time without an acknowledgement. */
    private static long waitAfterTheDeathOf(int leader, String which, SoakCluster cluster, LoadedPartition partition) {
        AckStream acks = partition.acks;
        CrashTimeline timeline = new CrashTimeline(cluster, LoadedPartition.PARTITION, leader);
        long waitMs = acks.longestGap(() -> {
            timeline.kill(cluster.node(leader));
            timeline.note(acks.awaitOtherLeader(leader), "the producer knows of another leader", "the test");
            partition.awaitWrites();
        });
        timeline.note(acks.gapStartMs(), "last acknowledgement by the old leader", "the test");
        timeline.note(acks.gapEndMs(), "first acknowledgement by the new one", "the test");
        System.out.printf("kill -9 of leader %d, %s:%n%s%n", leader, which, timeline.table());
        return waitMs;
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }

    private static void report(String who, List<Long> values) {
        System.out.printf(
                "kill -9 of a %s: ms without an ack, sorted: %s%n",
                who, values.stream().sorted().toList());
    }
}
