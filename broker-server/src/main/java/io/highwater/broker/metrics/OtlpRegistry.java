package io.highwater.broker.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Sends meters to a collector, and with them the series that clients have pushed. Any thread. */
final class OtlpRegistry extends OtlpMeterRegistry {
    private final Supplier<List<ClientSeries>> pushed;

    /** A meter lives as long as its series, because a counter tells the collector when it began. Guarded by this. */
    private final Map<Id, Meter> meters = new HashMap<>();

    private volatile Map<Id, ClientSeries> latest = Map.of();

    /** What tells meters apart. */
    private record Id(String name, List<String> identity, List<String> labels) {}

    private OtlpRegistry(OtlpTarget target, Supplier<List<ClientSeries>> pushed) {
        super(target, Clock.SYSTEM);
        this.pushed = pushed;
    }

    /** Callers do not name the class: they are also loaded in the test kit's jar, which lacks the superclass. */
    static MeterRegistry start(String url, int brokerId, Supplier<List<ClientSeries>> pushed) {
        return new OtlpRegistry(new OtlpTarget(url, brokerId), pushed);
    }

    @Override
    protected void publish() {
        // Null if the first minute ends while the constructor runs.
        if (pushed != null) {
            followClients();
        }
        super.publish();
    }

    private synchronized void followClients() {
        Map<Id, ClientSeries> now = new HashMap<>();
        for (ClientSeries series : pushed.get()) {
            now.put(new Id(series.key().name(), series.identity(), series.key().labels()), series);
        }
        latest = now;
        meters.entrySet().removeIf(each -> {
            ClientSeries series = now.get(each.getKey());
            boolean isGone = series == null || series.key().isCounter() != (each.getValue() instanceof FunctionCounter);
            if (isGone) {
                remove(each.getValue());
            }
            return isGone;
        });
        now.forEach((id, series) -> meters.computeIfAbsent(id, added -> meterOf(added, series)));
    }

    private Meter meterOf(Id id, ClientSeries series) {
        return series.key().isCounter()
                ? FunctionCounter.builder(id.name(), this, registry -> registry.valueOf(id))
                        .tags(series.allLabels())
                        .register(this)
                : Gauge.builder(id.name(), this, registry -> registry.valueOf(id))
                        .tags(series.allLabels())
                        .register(this);
    }

    private double valueOf(Id id) {
        ClientSeries series = latest.get(id);
        return series == null ? Double.NaN : series.value();
    }
}
