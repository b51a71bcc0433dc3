package io.highwater.broker.metrics;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The series that clients have pushed, and the broker's own about them. */
public final class TelemetryMetrics implements SeriesSource {
    private static final String HELP = "Pushed by clients";

    private final Supplier<Sample> telemetry;
    private final Supplier<List<ClientSeries>> pushed;

    /** Asks at each scrape. */
    public TelemetryMetrics(Supplier<Sample> telemetry, Supplier<List<ClientSeries>> pushed) {
        this.telemetry = telemetry;
        this.pushed = pushed;
    }

    /**
     * The state at one moment.
     *
     * @param losses since the start, by reason
     */
    public record Sample(long instances, Map<String, Long> losses) {}

    List<ClientSeries> pushed() {
        return pushed.get();
    }

    @Override
    public void writeTo(SeriesWriter out) {
        Sample now = telemetry.get();
        out.gauge("kafka_server_client_metrics_instance_count", "Clients that have sent telemetry requests lately")
                .sample(now.instances());
        if (out.isForMBeans()) {
            return;
        }
        out.counter("highwater_telemetry_lost_total", "Requests or data points of client telemetry that were dropped");
        now.losses().forEach((reason, count) -> out.sample(count.longValue(), "reason", reason));
        List<ClientSeries> all = pushed();
        out.gauge("highwater_telemetry_series", "Series of clients that are kept")
                .sample((long) all.size());
        all.stream()
                .collect(Collectors.groupingBy(series -> series.key().family(), TreeMap::new, Collectors.toList()))
                .forEach((family, members) -> write(out, family, members));
    }

    private static void write(SeriesWriter out, String family, List<ClientSeries> members) {
        if (members.stream().allMatch(series -> series.key().isCounter())) {
            out.counter(family, HELP);
        } else {
            out.gauge(family, HELP);
        }
        members.forEach(series -> out.sample(series.value(), series.allLabels()));
    }
}
