package io.highwater.broker.api.telemetry.store;

import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.monitoring.TelemetryExporter;
import io.highwater.controlplane.monitoring.TelemetryPush;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Hands pushes to the exporters of {@code metric.reporters}. Each has its own thread and queue, so a slow one delays no
 * other. A client's next requests wait behind its push. So the response waits only for exporters that are idle, never for
 * the pushes of other clients, and for at most {@value #MAX_WAIT_MS} ms. Any thread.
 */
final class PluginExports implements AutoCloseable {
    static final long MAX_WAIT_MS = 1_000;

    private final Supplier<List<TelemetryExporter>> exporters;
    private final TelemetryService.Timer timer;
    private final Losses losses;

    /** Guarded by this. */
    private final Map<TelemetryExporter, WorkQueue> queues = new HashMap<>();

    PluginExports(Supplier<List<TelemetryExporter>> exporters, TelemetryService.Timer timer, Losses losses) {
        this.exporters = exporters;
        this.timer = timer;
        this.losses = losses;
    }

    boolean isEmpty() {
        return exporters.get().isEmpty();
    }

    /** Completes with INVALID_RECORD if an exporter fails while the response waits. */
    synchronized CompletableFuture<Errors> export(TelemetryClient client, TelemetryPush push) {
        List<TelemetryExporter> current = exporters.get();
        queues.keySet().retainAll(current);
        CompletableFuture<Errors> all = CompletableFuture.completedFuture(Errors.NONE);
        for (TelemetryExporter exporter : current) {
            WorkQueue queue = queues.computeIfAbsent(exporter, added -> new WorkQueue("telemetry-exporter", 1));
            boolean wasIdle = queue.isIdle();
            CompletableFuture<Errors> one = queue.offer(push.data().remaining(), () -> call(exporter, client, push));
            if (one == null) {
                losses.add(Losses.Reason.EXPORTER_BEHIND, 1, client, "the queue of " + exporter + " is full");
            } else if (wasIdle) {
                all = all.thenCombine(one, (first, second) -> first == Errors.NONE ? second : first);
            }
        }
        CompletableFuture<Errors> result = all;
        if (!result.isDone()) {
            timer.after(MAX_WAIT_MS, () -> result.complete(Errors.NONE));
        }
        return result;
    }

    private Errors call(TelemetryExporter exporter, TelemetryClient client, TelemetryPush push) {
        try {
            exporter.export(push);
            return Errors.NONE;
        } catch (Exception | Error e) {
            losses.add(Losses.Reason.EXPORTER_FAILED, 1, client, exporter + " has failed: " + PluginFailure.reason(e));
            return Errors.INVALID_RECORD;
        }
    }

    @Override
    public synchronized void close() {
        queues.values().forEach(WorkQueue::close);
    }
}
