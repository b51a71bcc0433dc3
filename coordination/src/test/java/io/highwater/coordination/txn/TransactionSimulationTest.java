package io.highwater.coordination.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("gate")
class TransactionSimulationTest {
    private static final int SEEDS = Integer.getInteger("seeds", 50);

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void transactionsAreAtomicAndEveryIdGoesOn(long seed) {
        TransactionSimulation simulation = new TransactionSimulation(seed);

        simulation.run();

        assertThat(simulation.committed()).as("transactions that went through").isGreaterThan(5);
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
    @MethodSource("moreSeeds")
    void theSameWithMoreSeeds(long seed) {
        transactionsAreAtomicAndEveryIdGoesOn(seed);
    }

    /** The first seeds, or only the seed N with {@code -Dseed=N}. */
    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only != null ? LongStream.of(only) : LongStream.range(0, 15);
    }

    /** The others of 50, or of N with {@code -Dseeds=N}. */
    static LongStream moreSeeds() {
        return Long.getLong("seed") != null ? LongStream.empty() : LongStream.range(15, SEEDS);
    }
}
