package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SerialTasksTest {
    private final DirectoryDisk directory = new DirectoryDisk(Path.of("data"), () -> 1, Clock.SYSTEM);

    @Test
    void tasksBehindASlowOneLeaveTheOtherWorkersFreeAndKeepTheirOrder() throws Exception {
        CountDownLatch slowDisk = new CountDownLatch(1);
        List<Integer> order = new CopyOnWriteArrayList<>();
        try (DiskWorkers disk = new DiskWorkers(2, Long.MAX_VALUE, Clock.SYSTEM)) {
            SerialTasks tasks = new SerialTasks(disk, directory);
            List<Future<Boolean>> all = IntStream.range(0, 4)
                    .mapToObj(i -> tasks.submit(() -> slowDisk.await(60, TimeUnit.SECONDS) && order.add(i)))
                    .toList();

            disk.submit(DiskWorkers.Lane.LOG, directory, Executors.callable(slowDisk::countDown))
                    .await(30, TimeUnit.SECONDS);

            Future.all(all).await(30, TimeUnit.SECONDS);
            assertThat(order).containsExactly(0, 1, 2, 3);
        }
    }

    @Test
    void closedWorkersFailEachTask() {
        DiskWorkers disk = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM);
        SerialTasks tasks = new SerialTasks(disk, directory);

        disk.close();

        assertThat(List.of(tasks.submit(() -> 1), tasks.submit(() -> 2))).allMatch(Future::failed);
    }
}
