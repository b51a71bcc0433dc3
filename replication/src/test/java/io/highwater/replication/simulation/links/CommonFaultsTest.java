package io.highwater.replication.simulation.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.BrokerHistory;
import io.highwater.replication.simulation.links.Scenario.Loss;
import io.highwater.replication.simulation.links.Scenario.Second;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the most common faults may cost, in simulated time. */
class CommonFaultsTest {
    private static final long LONG_MS = 50_000;

    @ParameterizedTest
    @CsvSource({"10 01", "10 20 30"})
    void fiveSecondsWithoutAControllerChangeNothing(String links) {
        Trial trial = Trial.of(Scenario.of(false, links, Loss.PACKETS, 5_000), true, false);

        assertThat(trial.leaderChanges()).isZero();
        assertThat(trial.waitMs()).isLessThan(100);
    }

    /** The links come back one by one, so for a moment some brokers seem to be at fault. */
    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aBlackoutOfTheWholeNetworkChangesNoLeader(boolean isCombined) {
        String all = "12 21 13 31 23 32" + (isCombined ? "" : " 10 20 30 01 02 03");
        for (long lastsMs = 2_000; lastsMs <= 5_500; lastsMs += 50) {
            Trial trial = Trial.of(Scenario.of(isCombined, all, Loss.PACKETS, lastsMs), true, false);

            assertThat(trial.leaderChanges()).as("%d ms", lastsMs).isZero();
        }
    }

    @Test
    void aLostQuorumStopsNoWrites() {
        Trial trial = Trial.of(Scenario.of(false, "10 20 30", Loss.PACKETS, LONG_MS), true, false);

        assertThat(trial.waitMs()).isLessThan(1_000);
    }

    @ParameterizedTest
    @CsvSource({"12", "21", "23", "21 31", "12 32"})
    void oneLinkOrALeaderWithoutFollowersCostsAtMostSevenSeconds(String links) {
        for (Loss loss : Loss.values()) {
            for (boolean isCombined : List.of(true, false)) {
                Scenario scenario = Scenario.of(isCombined, links, loss, LONG_MS);

                assertThat(Trial.of(scenario, true, false).waitMs())
                        .as("%s", scenario)
                        .isLessThanOrEqualTo(7_000);
            }
        }
    }

    /** In the last two the broker's own packets vanish, so it sees its followers close their connections. */
    @ParameterizedTest
    @CsvSource({"true, 12 21", "false, 10 01", "true, 12 21 23 32", "true, 12 13", "true, 21 23"})
    void aBrokerThatIsCutFromTheControllerSoonStopsAcknowledging(boolean isCombined, String links) {
        Scenario scenario = Scenario.of(isCombined, links, Loss.PACKETS, LONG_MS);

        assertThat(lostWithAcksOne(scenario, true)).isLessThan(lostWithAcksOne(scenario, false) / 10);
    }

    /** Its writer sends a record every 300 ms. */
    @ParameterizedTest
    @CsvSource({"12 32", "12 21", "12 21 23 32"})
    void aLeaderThatIsDeposedForItsLinksLosesOnlyTheWritesOfTheFirstSeconds(String links) {
        for (long lastsMs = 1_000; lastsMs <= 12_000; lastsMs += 1_000) {
            assertThat(lostWithAcksOne(Scenario.of(true, links, Loss.CONNECTIONS, lastsMs), true))
                    .as("%d ms", lastsMs)
                    .isLessThanOrEqualTo(7);
        }
    }

    private static long lostWithAcksOne(Scenario scenario, boolean isEarly) {
        World world = new World(scenario, isEarly, false);
        List<Writer> writers = world.startWriters(Writer.Kind.ACKS_ONE);
        Trial.run(scenario, world);
        return writers.stream().mapToLong(Writer::countLost).sum();
    }

    @Test
    void aBrokerWhoseLinksFlapLosesItsLeadershipOnceAndGetsItBackLate() {
        World world = new World(Scenario.of(true, "", Loss.PACKETS, 0), true, false);

        disturbThreeTimes(world, 12_000);
        world.runFor(3 * BrokerHistory.FIRST_WAIT_MS);
        assertThat(world.leaderChanges()).isEqualTo(1);

        world.runFor(BrokerHistory.FIRST_WAIT_MS);
        assertThat(world.leaderChanges()).isEqualTo(2);
        assertThat(world.committed().state(1).leader()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"KILL, 1000", "HUNG_DISK, 3000", "FULL_DISK, 2000"})
    void aFailureCostsLittleAlsoAfterEarlierDisturbances(Second fault, long limitMs) {
        for (int victim : World.BROKERS) {
            Scenario scenario = Scenario.of(true, "", Loss.PACKETS, 2_000).with(fault, victim, false);
            World world = new World(scenario, true, false);
            disturbThreeTimes(world, 2_000);
            world.writers.forEach(Writer::forgetWaits);

            assertThat(Trial.run(scenario, world).waitMs()).as("%s", scenario).isLessThanOrEqualTo(limitMs);
        }
    }

    private static void disturbThreeTimes(World world, long forMs) {
        world.runFor(3_000);
        for (int time = 0; time < 3; time++) {
            world.breakLinks("12 21 23 32");
            world.runFor(forMs);
            world.breakLinks("");
            world.runFor(20_000);
        }
    }
}
