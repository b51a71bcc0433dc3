package io.highwater.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadPoolTest {
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final AtomicInteger ran = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 0", "1, 1", "1, 5", "3, 5"})
    void itRunsAsManyTasksAsItHasThreadsAndRefusesThoseBeyondItsQueue(int threads, int maxWaiting) throws Exception {
        ThreadPool pool = new ThreadPool("work", threads, maxWaiting).droppingLateTasks();
        CountDownLatch running = new CountDownLatch(threads);
        for (int i = 0; i < threads + maxWaiting; i++) {
            pool.execute(() -> {
                running.countDown();
                release.join();
                ran.incrementAndGet();
            });
        }
        running.await();

        assertThatThrownBy(() -> pool.execute(ran::incrementAndGet))
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessageContaining("threads work");

        release.complete(null);
        assertThat(ThreadPool.stop(pool, 600)).isTrue();
        assertThat(ran).hasValue(threads + maxWaiting);
        assertThat(pool.getLargestPoolSize()).isEqualTo(threads);
    }

    @Test
    void aLateTaskIsRefusedOrDropped() {
        ThreadPool refusing = ThreadPool.single("work", 1);
        ThreadPool dropping = ThreadPool.single("work", 1).droppingLateTasks();
        refusing.shutdown();
        dropping.shutdown();

        dropping.execute(ran::incrementAndGet);

        assertThatThrownBy(() -> refusing.execute(ran::incrementAndGet)).hasMessage("the threads work have stopped");
        assertThat(ran).hasValue(0);
    }

    @Test
    void aStopSaysWhetherTheTasksHaveEndedAndInterruptsNone() {
        ThreadPool pool = ThreadPool.single("work", 1);
        CountDownLatch running = new CountDownLatch(1);
        CompletableFuture<Boolean> wasInterrupted = CompletableFuture.supplyAsync(
                () -> {
                    running.countDown();
                    release.join();
                    return Thread.currentThread().isInterrupted();
                },
                pool);

        assertThat(ThreadPool.stop(pool, 0)).isFalse();

        release.complete(null);
        assertThat(wasInterrupted.join()).isFalse();
    }

    @Test
    void aResizedPoolRunsTheTasksThatHaveWaited() throws Exception {
        ThreadPool pool = new ThreadPool("work", 1, 5);
        CountDownLatch running = new CountDownLatch(3);
        for (int i = 0; i < 3; i++) {
            pool.execute(() -> {
                running.countDown();
                release.join();
            });
        }

        pool.resize(3);

        running.await();
        assertThat(pool.getQueue()).isEmpty();
        release.complete(null);
    }

    /** A thread ends when it is idle, so any other thread may start its successor. */
    @Test
    void itsThreadsBelongToTheNodeThatHasMadeThePool() {
        CompletableFuture<Throwable> fatal = new CompletableFuture<>();
        Runnable unbind = FatalErrors.bindThread((sentence, cause) -> fatal.complete(cause));
        ThreadPool pool = ThreadPool.single("work", 1);
        unbind.run();
        InternalError error = new InternalError();

        CompletableFuture.runAsync(() -> FatalErrors.check(error), pool).join();

        assertThat(fatal).isCompletedWithValue(error);
    }

    @Test
    void theThreadsOfASharedPoolBelongToNoNode() {
        Runnable unbind = FatalErrors.bindThread((sentence, cause) -> {});
        try {
            ThreadPool pool = ThreadPool.single("work", 1).shared();

            assertThat(CompletableFuture.supplyAsync(FatalErrors::ofThread, pool)
                            .join())
                    .isNull();
        } finally {
            unbind.run();
        }
    }
}
