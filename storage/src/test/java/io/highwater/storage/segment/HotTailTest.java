package io.highwater.storage.segment;

import static io.highwater.storage.segment.PageCacheClock.LIFE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HotTailTest {
    private static final int BATCH_BYTES = 100;

    private long nanos;
    private final PageCacheClock clock = new PageCacheClock(() -> nanos);
    private final HotTail tail = new HotTail(clock);

    @ParameterizedTest
    @ValueSource(longs = {1, 30, 249, 499, 501, 999, 1_001, 3_600_000})
    void atAnyPaceAnAppendIsHotForHalfALifeAndNeverForAWholeOne(long pauseMs) {
        long[] appendedAt = new long[200];
        for (int next = 0; next < appendedAt.length; next++) {
            tail.appended(next, next * BATCH_BYTES, 0, BATCH_BYTES);
            appendedAt[next] = clock.now();
            for (int look = 0; look < 4; look++) {
                for (int offset = 0; offset <= next; offset++) {
                    long age = clock.now() - appendedAt[offset];
                    boolean isHot = tail.beforeOffset(offset) != null;
                    assertThat(isHot ? age < LIFE_NANOS : age >= LIFE_NANOS / 2)
                            .as("hot: %s, after %d ns", isHot, age)
                            .isTrue();
                    assertThat(tail.beforePosition((long) offset * BATCH_BYTES)).isEqualTo(tail.beforeOffset(offset));
                }
                nanos += pauseMs * 250_000;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100, 499, 3_600_000})
    void theLastMebibyteIsNearTheEndHoweverOldUntilATruncation(long pauseMs) {
        assertThat(tail.isNear(0)).isFalse();
        for (int next = 0; next < 100; next++) {
            tail.appended(next, next << 20, 0, 1 << 20);
            nanos += pauseMs * 1_000_000;

            assertThat(tail.isNear(Math.max(0, next - 1))).isTrue();
            assertThat(tail.isNear(next - 3)).isFalse();
        }
        tail.truncated();

        assertThat(tail.isNear(99)).isFalse();
    }

    @Test
    void whatOtherLogsWriteEndsItAtOnce() {
        tail.appended(0, 0, 0, BATCH_BYTES);
        HotTail busy = new HotTail(clock);

        busy.appended(0, 0, 0, 100 << 20);
        assertThat(tail.beforeOffset(0)).isNotNull();
        busy.appended(1, 100 << 20, 0, 140 << 20);

        assertThat(tail.beforeOffset(0)).isNull();
    }
}
