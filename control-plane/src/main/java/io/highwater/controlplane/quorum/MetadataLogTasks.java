package io.highwater.controlplane.quorum;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.server.util.KafkaScheduler;

/**
 * The thread for the metadata log's disk tasks. The library closes and deletes removed files after a minute. A stop
 * does that at once, or they would stay open in a JVM that goes on, and Windows could not delete their directory.
 */
final class MetadataLogTasks extends KafkaScheduler {
    private final Set<Runnable> delayed = ConcurrentHashMap.newKeySet();

    MetadataLogTasks(int nodeId) {
        super(1, true, "highwater-" + nodeId + "-metadata-log-");
    }

    @Override
    public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        if (delayMs <= 0 || periodMs > 0) {
            return super.schedule(name, task, delayMs, periodMs);
        }
        delayed.add(task);
        return super.schedule(name, () -> runOnce(task), delayMs, periodMs);
    }

    @Override
    public void shutdown() throws InterruptedException {
        for (Runnable task : delayed) {
            var unused = scheduleOnce("delete-at-stop", () -> runOnce(task)); // the shutdown waits for what is due
        }
        super.shutdown();
    }

    private void runOnce(Runnable task) {
        if (delayed.remove(task)) {
            task.run();
        }
    }
}
