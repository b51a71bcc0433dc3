package io.highwater.broker.inspection.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KnownCausesTest {
    @Test
    void aRepeatedCommitDoesNotHideALaterFencing() {
        KnownCauses causes = new KnownCauses(() -> 0);

        causes.onCommittedAgain("sink");
        causes.onReplaced("sink");

        assertThat(causes.recent()).singleElement().matches(each -> each.text().startsWith("Another producer"));
    }
}
