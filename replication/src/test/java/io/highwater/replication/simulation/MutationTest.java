package io.highwater.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation must fail if a rule is wrong: each {@link Mutation} must be noticed. */
@Tag("mutation")
class MutationTest {
    private static final int SEEDS = 100;

    /** Wrong rules that do no harm, and why. */
    static final Map<Mutation, String> HARMLESS = Map.of(
            Mutation.REFUSES_BY_THE_PROPOSED_SET,
            "the records that are written are not committed before enough replicas are in sync",
            Mutation.KEEPS_WHERE_ITS_FORMER_EPOCH_BEGAN,
            "there was no other leader in between, so its own high watermark covers all committed records",
            Mutation.DROPS_ITS_LOG_WHEN_OUT_OF_RANGE,
            "only a log without leader epochs has records there, and storage restores the epochs from the batches",
            Mutation.CONTINUES_WHERE_NOTHING_REMAINS,
            "the leader refuses the next fetch of the empty log, which then restarts at the leader's log start");

    @ParameterizedTest(name = "{0}")
    @EnumSource
    void isNoticedWithinAHundredSeeds(Mutation mutation) {
        if (!HARMLESS.containsKey(mutation)) {
            assertThat(mutation.caughtBy(SEEDS)).as("first seed that fails").isNotNegative();
        }
    }

    @Test
    void harmlessMutationsCompile() {
        HARMLESS.keySet().forEach(Mutation::classes);
    }
}
