package io.highwater.controlplane.monitoring;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.PluginLoader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;

/** The plugins of {@code metric.reporters} of one node. Any thread, but no event loop: plugins may wait. */
public final class MetricReporters implements AutoCloseable {
    private static final String SETTING = "metric.reporters";
    private static final String CONTEXT_PREFIX = "metrics.context.";

    private final Metrics metrics;
    private final NodeIdentity identity;
    private final TelemetryExporters exporters;
    private final Map<String, MetricsReporter> byClass = new ConcurrentHashMap<>();

    MetricReporters(Metrics metrics, NodeIdentity identity, TelemetryExporters exporters) {
        this.exporters = exporters;
        this.metrics = metrics;
        this.identity = identity;
    }

    /**
     * Closes the reporters that are not named, and starts the new ones.
     *
     * @return why some of them cannot start
     */
    public synchronized List<ControlPlaneException> use(List<String> classNames, Map<String, ?> settings) {
        byClass.keySet().stream()
                .filter(name -> !classNames.contains(name))
                .toList()
                .forEach(this::stop);
        List<ControlPlaneException> failures = new ArrayList<>();
        for (String name : classNames) {
            try {
                if (!byClass.containsKey(name)) {
                    byClass.put(
                            name,
                            PluginLoader.start(
                                    SETTING, name, MetricsReporter.class, reporter -> start(name, reporter, settings)));
                }
            } catch (ControlPlaneException e) {
                failures.add(e);
            }
        }
        return failures;
    }

    /** Stands for the reporter of that class that runs at the time of a call; has no settings while there is none. */
    public Reconfigurable settingsOf(String className) {
        return new Reconfigurable() {
            @Override
            public Set<String> reconfigurableConfigs() {
                return running().map(MetricsReporter::reconfigurableConfigs).orElse(Set.of());
            }

            @Override
            public void configure(Map<String, ?> settings) {
                running().ifPresent(reporter -> reporter.configure(settings));
            }

            @Override
            public void validateReconfiguration(Map<String, ?> settings) {
                running().ifPresent(reporter -> reporter.validateReconfiguration(settings));
            }

            @Override
            public void reconfigure(Map<String, ?> settings) {
                running().ifPresent(reporter -> reporter.reconfigure(settings));
            }

            private Optional<MetricsReporter> running() {
                return Optional.ofNullable(byClass.get(className));
            }
        };
    }

    private MetricsReporter start(String name, MetricsReporter reporter, Map<String, ?> settings) {
        reporter.configure(PluginLoader.withNodeId(settings, identity.nodeId()));
        reporter.contextChange(context(settings));
        if (reporter instanceof ClusterResourceListener listener) {
            listener.onUpdate(new ClusterResource(identity.clusterId()));
        }
        ClientTelemetryExporter exporter = TelemetryExporters.exporterOf(reporter);
        metrics.addReporter(reporter);
        if (exporter != null) {
            exporters.add(name, exporter);
        }
        return reporter;
    }

    private KafkaMetricsContext context(Map<String, ?> settings) {
        Map<String, Object> labels = new HashMap<>();
        labels.put("kafka.cluster.id", identity.clusterId());
        labels.put("kafka.node.id", Integer.toString(identity.nodeId()));
        labels.putAll(Utils.entriesWithPrefix(settings, CONTEXT_PREFIX));
        return new KafkaMetricsContext(KafkaRegistries.NAMESPACE, labels);
    }

    private void stop(String name) {
        exporters.remove(name);
        Utils.closeQuietly(() -> metrics.removeReporter(byClass.remove(name)), "the metrics reporter " + name);
    }

    @Override
    public void close() {
        var unused = use(List.of(), Map.of());
    }
}
