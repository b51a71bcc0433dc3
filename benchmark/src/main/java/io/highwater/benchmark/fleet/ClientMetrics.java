package io.highwater.benchmark.fleet;

import java.util.Map;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** Reads the faults that one of Kafka's clients has overcome by itself. */
final class ClientMetrics {
    private ClientMetrics() {}

    /** Call it before the client is closed. */
    static void addTo(FaultCounts faults, Map<MetricName, ? extends Metric> metrics) {
        metrics.forEach((name, metric) -> {
            if (name.name().equals("connection-close-total")) {
                faults.addLostConnections(count(metric), name.tags());
            } else if (name.name().equals("record-retry-total") && !name.tags().containsKey("topic")) {
                faults.addErrors(count(metric), "retries of " + name.tags());
            }
        });
    }

    private static long count(Metric metric) {
        return ((Number) metric.metricValue()).longValue();
    }
}
