package io.highwater.coordination.delivery;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.coordination.delivery.DeliverySimulation.Mutation;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DeliverySimulationTest {
    private static final int STEPS = 1_000;

    @Test
    void everyRecordIsFinishedAndNoneComesAgainAfterItsConfirmation() {
        Long seed = Long.getLong("seed");
        LongStream seeds = seed == null ? LongStream.range(0, Long.getLong("seeds", 150)) : LongStream.of(seed);

        seeds.forEach(each -> run(each, Mutation.NONE));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aBrokenRuleIsNoticed(Mutation mutation) {
        assertThatThrownBy(() -> LongStream.range(0, 150).forEach(seed -> run(seed, mutation)))
                .isInstanceOf(AssertionError.class);
    }

    private static void run(long seed, Mutation mutation) {
        try {
            new DeliverySimulation(seed, mutation).run(STEPS);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("with -Dseed=" + seed + ": " + e.getMessage(), e);
        }
    }
}
