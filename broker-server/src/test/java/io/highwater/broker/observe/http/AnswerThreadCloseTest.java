package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.scheduling.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class AnswerThreadCloseTest {
    /** An answer may read a log, and an interrupt would close the segment before its last flush. */
    @Test
    void theRunningTaskIsNotInterruptedAndWaitingOnesAreDropped() throws Exception {
        CompletableFuture<Thread> running = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        AtomicBoolean secondHasRun = new AtomicBoolean();
        Thread thread;
        try (AnswerThread answers = new AnswerThread(Clock.SYSTEM)) {
            answers.execute(() -> {
                running.complete(Thread.currentThread());
                closed.join();
                wasInterrupted.complete(Thread.currentThread().isInterrupted());
            });
            answers.execute(() -> secondHasRun.set(true));
            thread = running.get(10, TimeUnit.SECONDS);
        }
        closed.complete(null);
        thread.join(10_000);

        assertThat(wasInterrupted).isCompletedWithValue(false);
        assertThat(thread.isAlive()).isFalse();
        assertThat(secondHasRun).isFalse();
    }
}
