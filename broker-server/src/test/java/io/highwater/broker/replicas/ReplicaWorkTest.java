package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReplicaWorkTest {
    @Test
    void aTaskHasNotEndedWhileTheApplierActsOnItsResult() throws Exception {
        BlockingQueue<Runnable> applier = new LinkedBlockingQueue<>();
        List<Boolean> ended = new ArrayList<>();
        try (DiskWorkers disk = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM)) {
            ReplicaWork work = new ReplicaWork(disk, applier::add);
            work.begin(
                    "a test",
                    new TopicPartition("orders", 0),
                    () -> () -> ended.add(work.ended().isComplete()));

            applier.take().run();

            assertThat(ended).containsExactly(false);
            assertThat(work.ended().isComplete()).isTrue();
        }
    }
}
