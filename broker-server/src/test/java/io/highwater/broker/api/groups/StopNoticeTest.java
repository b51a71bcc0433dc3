package io.highwater.broker.api.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.time.ManualClock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StopNoticeTest {
    @ParameterizedTest
    @CsvSource({"0, 0, 2000", "3, 59999, 2000", "3, 60000, 0", "4, 0, 2000", "5, 0, 0", "6, 0, 0"})
    void onlyARecentCommitOfTheOlderProtocolDelaysAStop(short version, long agoMs, long wantedMs) {
        ManualClock clock = new ManualClock();
        StopNotice notice = new StopNotice(clock);
        assertThat(notice.durationMs()).isZero();

        notice.onTxnOffsetCommit(version);
        clock.advance(agoMs);

        assertThat(notice.durationMs()).isEqualTo(wantedMs);
    }
}
