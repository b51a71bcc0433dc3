package io.highwater.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimestampRuleTest {
    private static final long SECONDS_OF_2020 = 1_600_000_000L;

    @ParameterizedTest
    @CsvSource({"false, the retention", "true, the default retention"})
    void aRetentionThatWasNotReadIsCalledTheDefault(boolean isAssumed, String words) throws IOException {
        TimestampRule rule = new TimestampRule(false, 604_800_000, Long.MAX_VALUE, Long.MAX_VALUE, isAssumed);

        assertThat(rule.retentionInWords()).isEqualTo(words + " of 7 days");
        assertThatIOException()
                .isThrownBy(() -> rule.doubt(SECONDS_OF_2020, false))
                .withMessageContaining("or " + words + " of 7 days would delete");
    }
}
