package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.journal.RefusalReport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemediesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "the batch has 1070 bytes; max.message.bytes is 500 | max.message.bytes",
                "the batch has more than 100 bytes, the limit for a rewritten batch on this heap | HIGHWATER_HEAP"
            })
    void aBatchThatIsTooLargeNeedsTheLimitRaisedThatHasRefusedIt(String message, String limit) {
        var refusal = new RefusalReport(
                "MESSAGE_TOO_LARGE",
                "Produce",
                RefusalReport.Sender.OTHERS,
                RefusalReport.Subject.NONE,
                message,
                1,
                0,
                0,
                0);

        assertThat(Remedies.of(refusal)).contains(limit);
    }
}
