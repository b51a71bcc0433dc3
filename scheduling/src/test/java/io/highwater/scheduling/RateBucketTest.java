package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RateBucketTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Half a second is taken at once from a full bucket. */
    private final RateBucket bucket = new RateBucket(1_000, 0.5, 0);

    @Test
    void whoTakesMoreThanThereIsWaitsUntilTheDebtIsPaid() {
        assertThat(bucket.take(500, 0)).isZero();

        assertThat(bucket.take(2_000, 0)).isEqualTo(2 * SECOND);
        assertThat(bucket.take(0, SECOND)).isEqualTo(SECOND);
        assertThat(bucket.take(0, 2 * SECOND)).isZero();
    }

    @Test
    void timeWithoutUseIsOnlyKeptUpToTheLimit() {
        assertThat(bucket.take(500, 60 * SECOND)).isZero();

        assertThat(bucket.take(1_000, 60 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void nothingIsTakenDuringADebt() {
        assertThat(bucket.takeUnlessInDebt(1_500, 0)).isZero();

        assertThat(bucket.takeUnlessInDebt(1_500, 0)).isEqualTo(SECOND);
        assertThat(bucket.takeUnlessInDebt(1, SECOND)).isZero();
    }

    @Test
    void aHigherLimitShortensTheWait() {
        assertThat(bucket.take(2_500, 0)).isEqualTo(2 * SECOND);

        bucket.limit(10_000, 0);

        assertThat(bucket.take(0, 0)).isEqualTo(SECOND / 5);
    }

    @Test
    void whatWasSavedAtAHigherRateDoesNotPayAtALowerOne() {
        RateBucket lowered = new RateBucket(1e9, 1, 0);

        lowered.limit(1_000, 0);

        assertThat(lowered.take(3_000, 0)).isEqualTo(2_000_000_000L);
    }

    @Test
    void theAverageIsKeptWhateverTheSizes() {
        long now = 0;
        double taken = 0;
        for (int i = 1; now < 30 * SECOND; i++) {
            double amount = i * 37 % 900;
            taken += amount;
            now += bucket.take(amount, now) + i % 7 * SECOND / 1_000;
        }

        assertThat(taken / ((double) now / SECOND)).isCloseTo(1_000, within(50.0));
    }

    @Test
    void anEmptyBucketMakesTheNextWaitForWhatWasTaken() {
        RateBucket empty = RateBucket.empty(1_000, 1, 0);
        assertThat(empty.waitMs(1_000, 0)).isZero();

        empty.take(500, 0);

        assertThat(empty.waitMs(1_000, 0)).isEqualTo(500);
        assertThat(empty.waitMs(1_000, TimeUnit.MILLISECONDS.toNanos(250))).isEqualTo(250);
    }

    @Test
    void aLongPauseSavesUpOnlyTheBurst() {
        long later = TimeUnit.DAYS.toNanos(1);
        for (int burstSeconds = 0; burstSeconds <= 1; burstSeconds++) {
            RateBucket paused = RateBucket.empty(1_000, burstSeconds, 0);

            paused.take(3_000, later);

            assertThat(paused.waitMs(1_000, later)).isEqualTo(3_000 - 1_000L * burstSeconds);
        }
    }

    @Test
    void aNewRateHoldsForThoseWhoWait() {
        RateBucket slow = RateBucket.empty(1_000, 0, 0);
        slow.take(1_000_000, 0);

        assertThat(slow.waitMs(1e9, 0)).isEqualTo(1);
        slow.limit(Double.MAX_VALUE, 0);
        assertThat(slow.waitMs(Double.MAX_VALUE, 1)).isZero();
    }

    @Test
    void aLargePieceBeginsAtOnceAndIsPaidOffAtTheCurrentRate() {
        RateBucket quota = RateBucket.empty(1000, 1, 0);
        assertThat(quota.tryTake(5000, 1000, 0)).isTrue();
        assertThat(quota.tryTake(1, 4000, 4_000_000_000L)).isFalse();

        assertThat(quota.tryTake(1, 4000, 4_250_000_000L)).isTrue();
        assertThat(quota.tryTake(1, 4000, 4_250_000_000L)).isFalse();
    }

    @Test
    void anIdleHourSavesOnlyTheBurst() {
        RateBucket quota = RateBucket.empty(1000, 1, 0);
        long hourNanos = 3_600_000_000_000L;

        assertThat(quota.tryTake(1001, 1000, hourNanos)).isTrue();
        assertThat(quota.tryTake(1, 1000, hourNanos)).isFalse();
    }
}
