package io.highwater.broker.metrics;

import io.highwater.coordination.runtime.CoordinatorMetric;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the metrics of one of Kafka's coordinators under the names that jmx_exporter gives them. */
public final class CoordinatorSeries {
    private CoordinatorSeries() {}

    /** The {@code group} is Kafka's name for all of them, such as {@code group-coordinator-metrics}. */
    public static void write(SeriesWriter out, String group, Collection<CoordinatorMetric> metrics) {
        Map<String, List<CoordinatorMetric>> families = new TreeMap<>();
        for (CoordinatorMetric each : metrics) {
            families.computeIfAbsent(each.name(), name -> new ArrayList<>()).add(each);
        }
        families.forEach((name, samples) -> {
            out.gauge(("kafka_server_" + group + "_" + name).replace('-', '_'), "Kafka's " + group + " " + name);
            for (CoordinatorMetric each : samples) {
                out.sample(
                        each.value(),
                        each.tags().entrySet().stream()
                                .flatMap(tag -> List.of(tag.getKey().replace('-', '_'), tag.getValue()).stream())
                                .toArray(String[]::new));
            }
        });
    }
}
