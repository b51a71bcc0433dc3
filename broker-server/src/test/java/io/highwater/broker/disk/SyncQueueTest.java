package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.highwater.broker.time.ManualClock;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SyncQueueTest {
    private final DiskWorkers workers = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM);
    private final SyncQueue queue = new SyncQueue();
    private final HeldSyncs disk = new HeldSyncs();

    @AfterEach
    void close() {
        disk.allowAll();
        workers.close();
    }

    @Test
    void writesDuringASyncShareTheNextOne() {
        SyncQueue.Log log = add(queue);
        Future<Boolean> first = log.request();
        disk.awaitBegun(1);
        List<Future<Boolean>> later = Stream.generate(log::request).limit(5).toList();

        disk.allowOne();
        first.await();
        assertThat(later).noneMatch(Future::isComplete);
        disk.allowOne();

        Future.all(later).await();
        assertThat(disk.unexpected()).isOne();
    }

    @Test
    void syncsOfDifferentLogsRunTogetherAndADiskThatHangsHoldsUpNoOther() {
        List<Future<Boolean>> hung = Stream.generate(() -> add(queue).request())
                .limit(3L * SyncQueue.MAX_THREADS)
                .toList();
        disk.awaitBegun(SyncQueue.MAX_THREADS);

        new SyncQueue().add(workers, () -> true).request().await();

        assertThat(disk.unexpected()).isZero();
        disk.allowAll();
        Future.all(hung).await();
    }

    @Test
    void aWaiterThatThrowsStopsNoLaterSync() {
        SyncQueue.Log log = add(queue);
        log.request().onComplete(done -> {
            throw new IllegalStateException("a bug");
        });
        disk.awaitBegun(1);
        Future<Boolean> next = log.request();

        disk.allowAll();

        assertThat(next.await()).isTrue();
    }

    @Test
    void eachRequestFailsOnceTheWorkersAreClosed() {
        SyncQueue.Log log = add(queue);

        workers.close();

        for (int i = 0; i <= SyncQueue.MAX_THREADS; i++) {
            assertThat(log.request().cause()).isInstanceOf(RejectedExecutionException.class);
        }
    }

    @Test
    void theWriteBackGoesOnAfterTheSystemHasRefusedThreads() {
        AtomicInteger refusals = new AtomicInteger(SyncQueue.MAX_THREADS);
        AtomicInteger syncs = new AtomicInteger();
        try (DiskWorkers scarce = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM) {
            @Override
            protected Future<?> sync(Runnable work) {
                if (refusals.getAndDecrement() > 0) {
                    return Future.failedFuture("unable to create native thread");
                }
                work.run();
                return Future.succeededFuture();
            }
        }) {
            WriteBack writeBack = new WriteBack(() -> 1, new ManualClock());
            WriteBack.Log log = writeBack.add(queue.add(scarce, () -> syncs.incrementAndGet() > 0)::request);
            writeBack.turn(true);

            for (int i = 0; i <= SyncQueue.MAX_THREADS; i++) {
                log.onAppend(10 << 20);
                var unused = catchThrowable(writeBack::round); // its thread goes on after an error
            }

            assertThat(syncs).hasValue(1);
            assertThat(writeBack.backlogBytes()).isZero();
        }
    }

    private SyncQueue.Log add(SyncQueue to) {
        return to.add(workers, () -> {
            disk.beforeSync();
            return true;
        });
    }
}
