package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RepeaterTest {
    private final Semaphore begun = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    @Test
    void noCallIsLostWhetherTheTaskRunsOrSleeps() throws InterruptedException {
        Repeater repeater = start(() -> {
            begun.release();
            mayEnd.acquireUninterruptibly();
            return Repeater.NEVER;
        });

        for (int run = 0; run < 1_000; run++) {
            begun.acquire();
            mayEnd.release(run % 2);
            repeater.runWithin(0);
            mayEnd.release(1 - run % 2);
        }
        begun.acquire();
        mayEnd.release();
        repeater.stop();

        assertThat(ended.join()).isTrue();
        assertThat(begun.availablePermits())
                .as("runs that nobody has asked for")
                .isZero();
    }

    @Test
    void aTaskThatFailsRunsAgain() throws InterruptedException {
        Repeater repeater = start(() -> {
            begun.release();
            throw new IllegalStateException("on purpose");
        });

        begun.acquire(2);
        repeater.stopNow();

        assertThat(ended.join()).isTrue();
    }

    private Repeater start(LongSupplier task) {
        Repeater repeater = new Repeater("repeater", task, () -> ended.complete(true), Clock.SYSTEM);
        repeater.start();
        return repeater;
    }
}
