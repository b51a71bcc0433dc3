package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DeadlineWheelTest {
    private final DeadlineWheel wheel = new DeadlineWheel(Clock.SYSTEM);

    @AfterEach
    void close() {
        wheel.close();
    }

    @Test
    void aDeadlinePassesWithinATickAfterItsDelay() throws Exception {
        StillClock clock = new StillClock();
        long startMs = clock.monotonicMs();
        List<CompletableFuture<Long>> passedAtMs = new ArrayList<>();
        try (DeadlineWheel stepped = new DeadlineWheel(clock)) {
            for (int delayMs = 0; delayMs < 60; delayMs++) {
                CompletableFuture<Long> passed = new CompletableFuture<>();
                passedAtMs.add(passed);
                stepped.set(deadline(() -> passed.complete(clock.monotonicMs() - startMs)), delayMs);
            }

            clock.advance(DeadlineWheel.TICK_MS);
            for (int delayMs = 0; delayMs < passedAtMs.size(); delayMs++) {
                assertThat(passedAtMs.get(delayMs).get(10, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(delayMs);
                clock.advance(1);
            }
        }
    }

    @Test
    void aLaterOneDoesNotHideAnEarlierOne() throws Exception {
        CountDownLatch soon = new CountDownLatch(1);
        wheel.set(deadline(() -> {}), 1_000_000);
        wheel.set(deadline(soon::countDown), 5);

        assertThat(soon.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void whatIsCancelledDoesNotPass() throws Exception {
        CountDownLatch busy = new CountDownLatch(1);
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        // Until all are cancelled, the thread has no time for them.
        wheel.set(
                deadline(() -> {
                    busy.countDown();
                    goOn.join();
                }),
                0);
        assertThat(busy.await(10, TimeUnit.SECONDS)).isTrue();
        AtomicInteger passed = new AtomicInteger();
        CountDownLatch last = new CountDownLatch(1);
        List<Deadlines.Deadline> cancelled = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Deadlines.Deadline one = deadline(passed::incrementAndGet);
            cancelled.add(one);
            wheel.set(one, 30);
        }
        wheel.set(deadline(last::countDown), 40);

        cancelled.forEach(wheel::cancel);
        goOn.complete(null);

        assertThat(last.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(passed).hasValue(0);
        cancelled.forEach(one -> wheel.set(one, 1_000_000));
    }

    @Test
    void oneThatThrowsDoesNotStopTheOthers() throws Exception {
        CountDownLatch second = new CountDownLatch(1);
        wheel.set(
                deadline(() -> {
                    throw new IllegalStateException("on purpose");
                }),
                1);
        wheel.set(deadline(second::countDown), 20);

        assertThat(second.await(10, TimeUnit.SECONDS)).isTrue();
    }

    private static Deadlines.Deadline deadline(Runnable onPassed) {
        return new Deadlines.Deadline() {
            @Override
            public void onPassed() {
                onPassed.run();
            }
        };
    }
}
