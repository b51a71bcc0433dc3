package io.highwater.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchedInputTest {
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void onlyAnEndThatAWriterCanCauseWaitsForASignal(boolean hasWriter, boolean isWhole) throws IOException {
        try (var input = new WatchedInput(new ByteArrayInputStream(new byte[] {'a'}), hasWriter, isWhole)) {
            assertThat(input.readAllBytes()).containsExactly('a');

            assertThat(input.signal.isDone()).as("it has waited").isEqualTo(hasWriter);
            assertThat(input.awaitsRest).isFalse();
        }
    }
}
