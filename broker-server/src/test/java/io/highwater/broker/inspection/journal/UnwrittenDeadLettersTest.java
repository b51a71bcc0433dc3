package io.highwater.broker.inspection.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.journal.UnwrittenDeadLetters.Loss;
import io.highwater.broker.inspection.journal.UnwrittenDeadLetters.Wait;
import org.junit.jupiter.api.Test;

class UnwrittenDeadLettersTest {
    private long nowMs;
    private final UnwrittenDeadLetters lost = new UnwrittenDeadLetters(() -> nowMs);

    @Test
    void lossesAddUpUntilNoneHasComeForAnHour() {
        lost.onLost("g", "jobs", "dlq.jobs", 2, "first");
        nowMs += UnwrittenDeadLetters.KEPT_MS;
        lost.onLost("g", "jobs", "dlq.jobs", 3, "second");
        nowMs += UnwrittenDeadLetters.KEPT_MS;
        assertThat(lost.losses())
                .containsExactly(new Loss("g", "jobs", "dlq.jobs", 5, UnwrittenDeadLetters.KEPT_MS, "second"));

        nowMs++;

        assertThat(lost.losses()).isEmpty();
    }

    @Test
    void aWaitEndsWithASuccessOrWhenNoAttemptFollows() {
        lost.onAttempt("g", "jobs", "dlq.jobs", "it does not exist");
        lost.onAttempt("h", "jobs", "dlq.jobs", "it does not exist");
        lost.onAttempt("h", "jobs", "dlq.jobs", null);
        nowMs += UnwrittenDeadLetters.WAIT_KEPT_MS;
        assertThat(lost.waits()).containsExactly(new Wait("g", "jobs", "dlq.jobs", "it does not exist"));

        nowMs++;

        assertThat(lost.waits()).isEmpty();
    }

    @Test
    void aFullTableLosesItsOldestRow() {
        for (int i = 0; i <= UnwrittenDeadLetters.CAPACITY; i++) {
            lost.onLost("g" + i, "jobs", "dlq.jobs", 1, "");
        }

        assertThat(lost.losses()).hasSize(UnwrittenDeadLetters.CAPACITY).first().returns("g1", Loss::group);
    }
}
