package io.highwater.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LagMarksTest {
    @Test
    void aTrendCoversOnlyTheLastMinute() {
        LagMarks marks = null;
        for (long second = 0; second <= 200; second++) {
            marks = LagMarks.next(marks, 1_000 + Math.abs(second - 140), second * 1_000);
        }

        assertThat(marks.trend(1_060, 200_000)).isEqualTo(new FollowerView.Trend(-50, 50_000));
    }

    @Test
    void anAbsenceDoesNotCountAgainstAFollower() {
        LagMarks marks = LagMarks.next(LagMarks.next(null, 10, 0), 9_000, 600_000);

        assertThat(marks.trend(8_990, 600_010)).isNull();
        assertThat(marks.trend(8_000, 602_000)).isEqualTo(new FollowerView.Trend(1_000, 2_000));
    }
}
