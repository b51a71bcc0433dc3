package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TimersTest {
    private static final long HOUR_MS = 3_600_000;

    private final Timers timers = new Timers("timers", Clock.SYSTEM);
    private final AtomicInteger ran = new AtomicInteger();

    @AfterEach
    void stop() {
        assertThat(ThreadPool.stop(timers, 600)).isTrue();
    }

    @Test
    void aRepetitionGoesOnAfterAnExceptionAndAfterAnError() throws Exception {
        CountDownLatch runs = new CountDownLatch(3);

        timers.every(0, 1, () -> {
            runs.countDown();
            if (ran.incrementAndGet() == 1) {
                throw new IllegalStateException("on purpose");
            } else if (ran.get() == 2) {
                throw new StackOverflowError("on purpose");
            }
        });

        runs.await();
        assertThat(runs.getCount()).isZero();
    }

    @Test
    void aRepetitionThatIsEndedDuringARunHasNoNextRun() throws Exception {
        CompletableFuture<Runnable> end = new CompletableFuture<>();
        end.complete(timers.every(0, HOUR_MS, () -> end.join().run()));

        timers.submit(() -> {}).get();

        assertThat(timers.getQueue()).isEmpty();
    }

    @Test
    void aCancelledTaskIsForgottenAtOnce() {
        timers.after(HOUR_MS, ran::incrementAndGet).run();
        timers.every(HOUR_MS, HOUR_MS, ran::incrementAndGet).run();

        assertThat(timers.getQueue()).isEmpty();
    }

    @Test
    void theShutdownCancelsWhatIsNotDueAndIgnoresNewTasks() {
        timers.after(HOUR_MS, ran::incrementAndGet);
        timers.shutdown();
        timers.after(0, ran::incrementAndGet);
        timers.every(0, 1, ran::incrementAndGet);

        stop();
        assertThat(ran).hasValue(0);
    }

    @Test
    void aTimeoutCompletesAFutureOnTheSharedThread() {
        CompletableFuture<String> late = new CompletableFuture<>();
        CompletableFuture<String> thread = new CompletableFuture<>();
        var unused = late.thenRun(() -> thread.complete(Thread.currentThread().getName()));

        var unusedToo = Clock.SYSTEM.completeOnTimeout(late, "late", 1);

        assertThat(thread.join()).isEqualTo("highwater-timer");
        assertThat(late).isCompletedWithValue("late");
        assertThatThrownBy(Clock.SYSTEM.orTimeout(new CompletableFuture<>(), 1)::join)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void aFutureThatCompletesInTimeLeavesNoTimer() {
        CompletableFuture<String> future = Clock.SYSTEM.orTimeout(new CompletableFuture<>(), HOUR_MS);
        var waiting = ((ScheduledThreadPoolExecutor) SharedTimer.THREAD).getQueue();
        assertThat(waiting).hasSize(1);

        future.complete("in time");

        assertThat(waiting).isEmpty();
    }
}
