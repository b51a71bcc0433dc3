package io.highwater.broker.interleaving.schedule;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.common.runtime.EventAccumulator;

/** Stands in for the event threads of a coordinator with one partition. */
public final class ThreadlessEvents implements CoordinatorEventProcessor {
    private final Tasks.Lane lane = new Tasks.Lane(true);

    public ThreadlessEvents(LogContext log, String name, int threads, Time time, CoordinatorRuntimeMetrics metrics) {}

    public ThreadlessEvents(
            LogContext log,
            String name,
            int threads,
            Time time,
            CoordinatorRuntimeMetrics metrics,
            EventAccumulator<TopicPartition, CoordinatorEvent> queue) {}

    @Override
    public void enqueueLast(CoordinatorEvent event) {
        Tasks.add(lane, () -> run(event), false);
    }

    @Override
    public void enqueueFirst(CoordinatorEvent event) {
        Tasks.add(lane, () -> run(event), true);
    }

    @Override
    public void close() {
        Tasks.await(lane::isIdle, "ThreadlessEvents.close");
    }

    private static void run(CoordinatorEvent event) {
        try {
            event.run();
        } catch (RuntimeException e) {
            event.complete(e);
        }
    }
}
