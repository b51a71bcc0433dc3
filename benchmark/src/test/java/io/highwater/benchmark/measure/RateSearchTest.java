package io.highwater.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RateSearchTest {
    @Test
    void estimatesEachLimitAlthoughEachFirstTrialFails() throws IOException {
        for (int limit : RateSearch.RATES) {
            assertThat(RateSearch.estimate(passesTheSecondTimeUpTo(limit + 10))).isEqualTo(limit);
        }
    }

    @Test
    void confirmsEachLimitFromEachEstimate() throws IOException {
        for (int limit : RateSearch.RATES) {
            for (int estimate : RateSearch.RATES) {
                assertThat(RateSearch.confirm(estimate, passesTheSecondTimeUpTo(limit + 10)))
                        .as("from %d", estimate)
                        .isEqualTo(limit);
            }
        }
    }

    @Test
    void aRateIsAtMostHalfAboveTheOneBefore() {
        for (int step = 2; step < RateSearch.RATES.size(); step++) {
            int before = RateSearch.RATES.get(step - 1);

            assertThat(RateSearch.RATES.get(step)).isBetween(before + 1, before * 3 / 2);
        }
    }

    private static RateSearch.Trial passesTheSecondTimeUpTo(int limit) {
        Set<Integer> tried = new HashSet<>();
        return rate -> !tried.add(rate) && rate <= limit;
    }
}
