package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskWorkersTest {
    private final DiskWorkers disk = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM);

    @AfterEach
    void close() {
        disk.close();
    }

    @Test
    void theFutureHasTheResultOfTheWork() {
        assertThat(disk.submit(() -> Thread.currentThread().getName()).await()).startsWith("highwater-disk-");
    }

    @Test
    void workForLaterIsDroppedOnceItIsClosed() {
        disk.close();
        CountDownLatch done = new CountDownLatch(1);

        disk.after(0, "late work", done::countDown).run();

        assertThat(done.getCount()).isOne();
    }

    @Test
    void anExceptionFailsTheFuture() throws Exception {
        CountDownLatch seen = new CountDownLatch(1);
        Future<Void> failed = disk.run(() -> {
            throw new IOException("broken");
        });
        failed.onFailure(cause -> seen.countDown());

        assertThat(seen.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(failed.cause()).hasMessage("broken");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void workForWhichTheSystemRefusesAThreadFailsAndNeverRuns(int coreThreads) {
        ThreadPoolExecutor refusing =
                new ThreadPoolExecutor(coreThreads, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                    throw new OutOfMemoryError("unable to create native thread");
                });
        AtomicReference<Future<Boolean>> result = new AtomicReference<>();

        Throwable thrown = catchThrowable(() -> result.set(disk.submitTo(refusing, () -> true)));

        assertThat(thrown).isNull();
        assertThat(result.get().cause()).hasMessageContaining("unable to create native thread");
        assertThat(refusing.getQueue()).isEmpty();
    }

    @Test
    void repeatedWorkContinuesAfterAnException() throws Exception {
        CountDownLatch rounds = new CountDownLatch(3);
        Runnable stop = disk.every(1, 1, "work that fails", () -> {
            rounds.countDown();
            throw new IllegalStateException("on purpose");
        });

        assertThat(rounds.await(10, TimeUnit.SECONDS)).isTrue();
        stop.run();
    }

    @Test
    void closeFinishesSubmittedWorkButNotScheduledWork() {
        AtomicBoolean submitted = new AtomicBoolean();
        AtomicBoolean scheduled = new AtomicBoolean();
        disk.after(3_600_000, "later", () -> scheduled.set(true));
        disk.run(() -> submitted.set(true));

        disk.close();

        assertThat(submitted).isTrue();
        assertThat(scheduled).isFalse();
        assertThat(disk.run(() -> {}).failed()).as("closed").isTrue();
    }

    @Test
    void aDeletionLosesItsDelayIfTooManyFilesWait() throws Exception {
        try (DiskWorkers workers = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM)) {
            CompletableFuture<String> first = new CompletableFuture<>();
            workers.deleteAfter(3_600_000, (int) DiskWorkers.MAX_FILES_TO_DELETE, "many", () -> first.complete("many"));
            workers.deleteAfter(3_600_000, 1, "one more", () -> first.complete("one more"));

            assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo("one more");
        }
    }
}
