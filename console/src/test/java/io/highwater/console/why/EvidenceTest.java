package io.highwater.console.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.CoordinatedTransaction;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvidenceTest {
    @ParameterizedTest
    @CsvSource({"45000, it is aborted in 15 s", "60000, Its timeout has passed", "75000, Its timeout has passed"})
    void anAbortIsOnlyAnnouncedForATimeThatLiesAhead(long ageMs, String end) {
        var open = new CoordinatedTransaction("teller", 7, 0, "Ongoing", 60_000, ageMs, List.of());

        assertThat(Evidence.of(open, 0, 0).end()).contains(end);
    }
}
