package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpTest {
    private static final long SECOND = 1_000_000_000;

    private final CatchUp catchUp = new CatchUp(2_000);

    @Test
    void lagCountsFromTheLastResponseWhoseRecordsAreAllApplied() {
        catchUp.onFetched(1, 100, 0);
        catchUp.onFetched(1, 100, 4 * SECOND);
        catchUp.onFetched(1, 101, 5 * SECOND);
        catchUp.onFetched(2, -1, 6 * SECOND);

        assertThat(catchUp.msSinceUpToDate(100, 7 * SECOND)).isEqualTo(2_000);
        assertThat(catchUp.msSinceUpToDate(99, 7 * SECOND)).isEqualTo(3_000);
        assertThat(catchUp.msSinceUpToDate(98, 7 * SECOND)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aFollowerNeedsALeaderThatAMajorityFollows() {
        assertThat(catchUp.whyBehind(99, 0)).contains("no leader");

        catchUp.onFetched(1, -1, 0);

        assertThat(catchUp.whyBehind(99, 0)).contains("no leader");
    }

    @Test
    void itMustApplyWhatWasCommittedWhenItMetTheLeader() {
        catchUp.onFetched(1, 100, 0);
        catchUp.onFetched(1, 200, SECOND);

        assertThat(catchUp.whyBehind(98, SECOND)).endsWith("to offset 98 of 99");
        assertThat(catchUp.whyBehind(99, SECOND)).isNull();
    }

    @Test
    void afterASilenceOfTheLeaderItMustCatchUpAgain() {
        catchUp.onFetched(1, 100, 0);
        assertThat(catchUp.whyBehind(99, 2 * SECOND)).contains("no leader");

        catchUp.onFetched(1, 200, 2 * SECOND);

        assertThat(catchUp.whyBehind(99, 2 * SECOND)).endsWith("of 199");
    }

    @Test
    void itMustCatchUpWithEachNewLeader() {
        catchUp.onFetched(1, 100, 0);

        catchUp.onFetched(2, 200, SECOND);

        assertThat(catchUp.whyBehind(99, SECOND)).endsWith("of 199");
    }
}
