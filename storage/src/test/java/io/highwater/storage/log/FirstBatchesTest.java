package io.highwater.storage.log;

import static io.highwater.storage.log.FirstBatches.WAIT_FOR_FIRST_MS;
import static io.highwater.storage.log.FirstBatches.WAIT_FOR_LOWEST_MS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FirstBatchesTest {
    private final FirstBatches batches = new FirstBatches();

    @Test
    void aLaterBatchWaitsForTheFirst() {
        assertThat(batches.refuses(7, 3, true, 0)).isTrue();
        assertThat(batches.refuses(7, 0, true, 1)).isFalse();
        assertThat(batches.refuses(7, 3, false, 2)).isFalse();
    }

    @Test
    void inALogWithRecordsAnySequenceIsAccepted() {
        assertThat(batches.refuses(7, 3, false, 0)).isFalse();
    }

    @Test
    void theEndOfTheWaitLetsNoBatchOvertakeOneThatWasRefused() {
        assertThat(batches.refuses(7, 10, true, 0)).isTrue();
        assertThat(batches.refuses(7, 10, true, WAIT_FOR_FIRST_MS - 1)).isTrue();
        assertThat(batches.refuses(8, 0, true, WAIT_FOR_FIRST_MS)).isFalse();

        assertThat(batches.refuses(7, 13, false, WAIT_FOR_FIRST_MS)).isTrue();
        assertThat(batches.refuses(7, 10, false, WAIT_FOR_FIRST_MS)).isFalse();
        assertThat(batches.refuses(7, 13, false, WAIT_FOR_FIRST_MS)).isFalse();
    }

    @Test
    void inTheEndAnySequenceIsAccepted() {
        assertThat(batches.refuses(7, 10, true, 0)).isTrue();
        assertThat(batches.refuses(7, 13, true, WAIT_FOR_LOWEST_MS)).isFalse();
    }
}
