package io.highwater.broker.boot;

import io.highwater.broker.api.telemetry.store.TelemetryService;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.metrics.TelemetryMetrics;
import io.highwater.scheduling.Deadlines;

/** Connects client telemetry with the settings, plugins and metrics of a broker. */
final class TelemetryAssembly {
    /** A series takes at most 4 KiB, and as a rule a tenth of that. */
    private static final long SERIES_BYTES = 4 << 10;

    private TelemetryAssembly() {}

    /** Creates it, and adds to {@code steps} how to stop it. */
    static TelemetryService start(NodeParts node, Deadlines deadlines, StartSteps steps) {
        int maxSeries = node.config().getInt("highwater.telemetry.max.series");
        TelemetryService telemetry = new TelemetryService(
                node.config().getInt("telemetry.max.bytes"),
                maxSeries >= 0
                        ? maxSeries
                        : (int) Math.min(Integer.MAX_VALUE, HeapBound.TELEMETRY.bytes() / SERIES_BYTES),
                node.exporters()::current,
                node.clock(),
                deadlines::after);
        steps.done("client telemetry", telemetry::close);
        node.metrics().addTelemetry(new TelemetryMetrics(telemetry::sample, telemetry::series));
        return telemetry;
    }
}
