package io.highwater.replication.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("gate")
class SimulationTest {
    private static final int SEEDS = Integer.getInteger("seeds", 150);

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noCommittedRecordIsLostAndTheClusterRecovers(long seed) {
        boolean replayed = Long.getLong("seed") != null;
        Simulation simulation = new Simulation(seed, replayed);

        try {
            assertThatCode(simulation::run).doesNotThrowAnyException();
        } finally {
            if (replayed) {
                System.out.println(simulation.transcript());
            }
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
    @MethodSource("moreSeeds")
    void theSameWithMoreSeeds(long seed) {
        noCommittedRecordIsLostAndTheClusterRecovers(seed);
    }

    /** The first seeds, or only the seed N with {@code -Dseed=N}. */
    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only != null ? LongStream.of(only) : withVariants(LongStream.range(0, 15));
    }

    /** The others of 150, or of N with {@code -Dseeds=N}. */
    static LongStream moreSeeds() {
        return Long.getLong("seed") != null ? LongStream.empty() : withVariants(LongStream.range(15, SEEDS));
    }

    /** Each one again: with damaged disks, with disks that stall, or with few replicas. */
    private static LongStream withVariants(LongStream seeds) {
        long[] first = {Simulation.DAMAGING_SEEDS, Simulation.STALLING_SEEDS, Simulation.NARROW_SEEDS};
        return seeds.flatMap(seed ->
                LongStream.of(seed, first[(int) (seed % 3)] + seed).distinct());
    }
}
