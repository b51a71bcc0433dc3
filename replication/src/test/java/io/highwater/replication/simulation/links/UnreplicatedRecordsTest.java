package io.highwater.replication.simulation.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.simulation.links.Scenario.Loss;
import io.highwater.replication.simulation.links.Scenario.Second;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of writes with {@code acks=1} while all brokers run, and reach a separate controller. */
class UnreplicatedRecordsTest {
    /** A prime, so that the slice has all values of each dimension. */
    private static final int STRIDE = 29;

    /** {@code -Dlinks=all} runs the whole product of links, kinds of loss, lengths, and faults of a disk. */
    @Test
    @Tag("long")
    void aLeaderThatReachesTheControllerLosesNone() {
        List<Scenario> all = Scenario.all().stream()
                .filter(each -> !each.isCombined() && !each.links().contains("0") && each.second() != Second.KILL)
                .toList();
        int stride = System.getProperty("links", "").equals("all") ? 1 : STRIDE;

        List<Scenario> losing = IntStream.range(0, all.size())
                .filter(number -> number % stride == 0)
                .mapToObj(all::get)
                .filter(scenario -> lost(scenario) > 0)
                .toList();

        assertThat(losing).isEmpty();
    }

    @Test
    void aLeaderWithoutFollowersKeepsAcknowledging() {
        Scenario scenario = Scenario.of(false, "12 32", Loss.CONNECTIONS, 20_000);
        World world = new World(scenario, true, false);
        List<Writer> writers = world.startWriters(Writer.Kind.ACKS_ONE);

        Trial trial = Trial.run(scenario, world);

        assertThat(trial.leaderChanges()).isZero();
        assertThat(writers).allSatisfy(writer -> {
            assertThat(writer.countLost()).isZero();
            assertThat(writer.longestWaitMs()).isLessThan(500);
        });
    }

    @Test
    void itStillHandsOverThePartitionsWithoutSuchWrites() {
        Scenario scenario = Scenario.of(false, "12 32", Loss.CONNECTIONS, 20_000);
        World world = new World(scenario, true, false);
        new Writer(world, 0, Writer.Kind.ACKS_ONE).write(); // broker 2 only follows there

        assertThat(Trial.run(scenario, world).waitMs()).isLessThanOrEqualTo(7_000);
    }

    private static long lost(Scenario scenario) {
        World world = new World(scenario, true, false);
        List<Writer> writers = world.startWriters(Writer.Kind.ACKS_ONE);
        Trial.run(scenario, world);
        return writers.stream().mapToLong(Writer::countLost).sum();
    }
}
