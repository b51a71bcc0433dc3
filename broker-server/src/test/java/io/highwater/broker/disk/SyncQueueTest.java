package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SyncQueueTest {
    private final DiskWorkers workers = new DiskWorkers(1);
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

    private SyncQueue.Log add(SyncQueue to) {
        return to.add(workers, () -> {
            disk.beforeSync();
            return true;
        });
    }
}
