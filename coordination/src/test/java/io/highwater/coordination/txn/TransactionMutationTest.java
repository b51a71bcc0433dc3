package io.highwater.coordination.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation must fail if a rule is wrong: each {@link TransactionMutation} must be noticed. */
@Tag("mutation")
class TransactionMutationTest {
    private static final int SEEDS = 100;

    @ParameterizedTest(name = "{0}")
    @EnumSource
    void isNoticedWithinAHundredSeeds(TransactionMutation mutation, @TempDir Path directory) throws Exception {
        assertThat(mutation.caughtBy(SEEDS, directory))
                .as("first seed that fails")
                .isNotNegative();
    }
}
