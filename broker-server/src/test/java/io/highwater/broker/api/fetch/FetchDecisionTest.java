package io.highwater.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.fetch.FetchDecision.Facts;
import io.highwater.broker.api.fetch.PartitionFetch.Status;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchDecisionTest {
    @ParameterizedTest
    @CsvSource({
        "READ, WAIT, WAIT",
        "CORRUPT, WAIT, WAIT",
        "RESTING, WAIT, WAIT",
        "THROTTLED, WAIT, WAIT",
        "AWAITS_STORE, WAIT, WAIT",
        "MOVING, WAIT, WAIT",
        "UNKNOWN, WAIT, UNKNOWN_TO_LEADER",
        "FAILED, ERROR, ERROR",
        "DIVERGING, DIVERGING_EPOCH, DIVERGING_EPOCH",
        "REDIRECTED, PREFERRED_REPLICA, PREFERRED_REPLICA"
    })
    void onePartitionDecidesForAnIdleFetch(Status status, FetchDecision ofConsumer, FetchDecision ofFollower) {
        Set<Status> found = EnumSet.of(Status.READ, status);

        assertThat(FetchDecision.of(new Facts(false, false, 500, 1, 0, found, false, false)))
                .isEqualTo(ofConsumer);
        assertThat(FetchDecision.of(new Facts(false, true, 500, 1, 0, found, false, false)))
                .isEqualTo(ofFollower);
        assertThat(FetchDecision.of(new Facts(true, false, 500, 1, 0, found, false, false)))
                .isEqualTo(FetchDecision.HAS_WAITED);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, READ, false, false, WANTS_NO_WAIT",
        "0, 0, AWAITS_STORE, false, false, WAIT",
        "500, 99, READ, false, false, WAIT",
        "500, 100, READ, false, false, ENOUGH_BYTES",
        "500, 0, UNKNOWN, false, false, NOTHING_TO_WAIT_FOR",
        "500, 0, , false, false, NOTHING_TO_WAIT_FOR",
        "500, 0, , true, false, WAIT",
        "500, 1, READ, false, true, SEARCH_TIMED_OUT",
        "500, 0, READ, false, true, WAIT"
    })
    void aFetchOfAHundredBytesWaitsOnlyIfThatCanHelp(
            int maxWaitMs, int bytesRead, Status status, boolean hasSkipped, boolean isLate, FetchDecision expected) {
        Set<Status> found = status == null ? Set.of() : Set.of(status);

        assertThat(FetchDecision.of(new Facts(false, false, maxWaitMs, 100, bytesRead, found, hasSkipped, isLate)))
                .isEqualTo(expected);
    }
}
