package io.highwater.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RateSearchTest {
    @Test
    void findsEachLimitWithinAFifthAlthoughEachFirstTrialFails() throws IOException {
        for (int next = RateSearch.MIN; next < RateSearch.MAX; next += next / 10) {
            int limit = next;
            Set<Integer> tried = new HashSet<>();

            assertThat(RateSearch.highest(rate -> !tried.add(rate) && rate <= limit))
                    .isBetween(limit * 4 / 5, limit);
        }
    }

    @Test
    void endsIfNoRateOrEveryRatePasses() throws IOException {
        assertThat(RateSearch.highest(rate -> false)).isZero();
        assertThat(RateSearch.highest(rate -> true)).isEqualTo(RateSearch.MAX);
    }
}
