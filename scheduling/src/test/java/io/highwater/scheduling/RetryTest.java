package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryTest {
    private final StillClock clock = new StillClock();
    private final long startMs = clock.monotonicMs();
    private final Retry retry = new Retry(clock, new Backoff(10, 40), 100);
    private final List<Long> attemptsAtMs = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();

    @Test
    void pausesDoubleUpToTheirMaximum() {
        assertThat(IntStream.of(0, 1, 2, 3, 64, Integer.MAX_VALUE).mapToLong(new Backoff(10, 50)::pauseMs))
                .containsExactly(10L, 20L, 40L, 50L, 50L, 50L);
        assertThat(new Backoff(10, 3).pauseMs(0)).isEqualTo(3);
    }

    @Test
    void jitterVariesAPauseButNotBeyondTheMaximum() {
        Backoff backoff = new Backoff(100, 1_000, 0.2);

        assertThat(IntStream.range(0, 1_000).mapToLong(_ -> backoff.pauseMs(0)).distinct())
                .hasSizeGreaterThan(1)
                .allMatch(ms -> ms >= 80 && ms <= 120);
        assertThat(IntStream.range(0, 1_000).mapToLong(_ -> backoff.pauseMs(9)).distinct())
                .hasSizeGreaterThan(1)
                .allMatch(ms -> ms >= 800 && ms <= 1_000);
    }

    @Test
    void theFirstFinalResultEndsTheLoop() throws InterruptedException {
        assertThat(retry.until(this::attempt, number -> number == 3)).isEqualTo(3);
        assertThat(clock.monotonicMs() - startMs).isEqualTo(30);
    }

    @Test
    void theLastAttemptBeginsAtTheLimit() throws InterruptedException {
        assertThat(retry.until(() -> attempt() < 0)).isFalse();
        assertThat(attemptsAtMs).containsExactly(0L, 10L, 30L, 70L, 100L);
    }

    @Test
    void theTimeOfAnAttemptCounts() throws InterruptedException {
        retry.until(() -> {
            clock.advance(100);
            return attempt() < 0;
        });

        assertThat(attemptsAtMs).hasSize(1);
    }

    @Test
    void theLimitMayBeZeroOrEndless() throws InterruptedException {
        assertThat(Retry.every(10, 0, clock).until(this::attempt, _ -> false)).isOne();
        assertThat(Retry.every(10, Long.MAX_VALUE, clock).until(() -> attempt() == 50))
                .isTrue();
    }

    @Test
    void aCallIsRepeatedWhileItsFailureMayPass() throws IOException {
        assertThat(retry.call(() -> attempt() < 2 ? fail() : "done", _ -> true)).isEqualTo("done");
        assertThatThrownBy(() -> retry.call(this::fail, e -> !e.getMessage().equals("attempt 5")))
                .hasMessage("attempt 5");
    }

    @Test
    void aCallThrowsItsLastFailureAtTheLimit() {
        assertThatThrownBy(() -> retry.call(this::fail, _ -> true)).hasMessage("attempt 5");
    }

    @Test
    void anInterruptEndsTheRetriesOfACallAndStaysSet() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> retry.call(this::fail, _ -> true)).hasMessage("attempt 1");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void futuresAreRepeatedAtTheSameTimes() {
        var last = retry.untilAsync(this::after, () -> CompletableFuture.completedFuture(attempt()), _ -> false);
        assertThat(last).isNotDone();

        runTimers();

        assertThat(last).isCompletedWithValue(5);
        assertThat(attemptsAtMs).containsExactly(0L, 10L, 30L, 70L, 100L);
    }

    @Test
    void aFinalResultOrAnExceptionEndsTheFutures() {
        var second = retry.untilAsync(this::after, () -> CompletableFuture.completedFuture(attempt()), n -> n == 2);
        runTimers();
        var failed =
                retry.untilAsync(this::after, () -> CompletableFuture.completedFuture(1 / (4 - attempt())), _ -> false);
        runTimers();

        assertThat(second).isCompletedWithValue(2);
        assertThatThrownBy(() -> failed.getNow(0)).hasCauseInstanceOf(ArithmeticException.class);
    }

    /** Returns its number, from 1. */
    private int attempt() {
        attemptsAtMs.add(clock.monotonicMs() - startMs);
        return attemptsAtMs.size();
    }

    private String fail() throws IOException {
        throw new IOException("attempt " + attempt());
    }

    private Runnable after(long delayMs, Runnable task) {
        clock.advance(delayMs);
        timers.add(task);
        return () -> {};
    }

    private void runTimers() {
        while (!timers.isEmpty()) {
            timers.remove().run();
        }
    }
}
