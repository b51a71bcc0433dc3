package io.highwater.controlplane.monitoring;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import com.yammer.metrics.core.MetricsRegistryListener;
import com.yammer.metrics.core.YammerViews;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.scheduling.Clock;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts metrics where Kafka has them. Its older registry exists once in a process and makes an MBean of each metric; its
 * newer one belongs to the node and tells its {@link MetricReporters}. Any thread.
 */
public final class KafkaRegistries {
    static final String NAMESPACE = "kafka.server";

    private static final Logger LOG = LoggerFactory.getLogger(KafkaRegistries.class);

    private final Metrics newer;
    private final MetricsRegistry ofControlPlane;
    private final NodeIdentity identity;

    /** Takes the registries in which the control plane has the metrics of Kafka's library. */
    public KafkaRegistries(Metrics newer, MetricsRegistry ofControlPlane, NodeIdentity identity) {
        this.newer = newer;
        this.ofControlPlane = ofControlPlane;
        this.identity = identity;
    }

    /** No reporters yet. Those that take the metrics of clients will be in {@code exporters}. */
    public MetricReporters newReporters(TelemetryExporters exporters) {
        return new MetricReporters(newer, identity, exporters);
    }

    /** Obeys {@code metrics.jmx.include} and {@code metrics.jmx.exclude} for the older registry. */
    public static Reconfigurable jmxFilter() {
        return KafkaYammerMetrics.INSTANCE;
    }

    /** Shows the control plane's metrics, the cluster id and the version, until the result is run. */
    public Runnable showNode(boolean isBroker) {
        MetricsRegistryListener mirror = new MetricsRegistryListener() {
            @Override
            public void onMetricAdded(MetricName name, Metric metric) {
                put(name, metric);
            }

            @Override
            public void onMetricRemoved(MetricName name) {
                remove(name);
            }
        };
        ofControlPlane.addListener(mirror);
        ofControlPlane.newGauge(
                KafkaYammerMetrics.getMetricName(NAMESPACE, isBroker ? "KafkaServer" : "ControllerServer", "ClusterId"),
                new Gauge<String>() {
                    @Override
                    public String value() {
                        return identity.clusterId();
                    }
                });
        String id = Integer.toString(identity.nodeId());
        AppInfoParser.registerAppInfo(NAMESPACE, id, newer, Clock.SYSTEM.wallMs());
        return () -> {
            AppInfoParser.unregisterAppInfo(NAMESPACE, id, newer);
            ofControlPlane.removeListener(mirror);
            ofControlPlane.allMetrics().keySet().forEach(KafkaRegistries::remove);
        };
    }

    /** Empty values, to be filled before {@link #show}. */
    public static BeanValues valuesFor(BeanSpec spec) {
        return switch (spec.kind()) {
            case BYTE, INT, LONG, DOUBLE, ATTRIBUTE -> new GaugeValue(spec.kind());
            case METER -> new MeterRates(false);
            case SHARE -> new MeterRates(true);
            case HISTOGRAM, TIMER -> new SummaryValues();
        };
    }

    /**
     * Shows a metric until the result is run.
     *
     * @param tags in the order that they have in the name of the MBean
     * @param values from {@link #valuesFor}
     */
    public Runnable show(BeanSpec spec, Map<String, String> tags, BeanValues values) {
        return switch (spec.kind()) {
            case ATTRIBUTE -> inNewer(spec, tags, (GaugeValue) values);
            case BYTE, INT, LONG, DOUBLE -> inOlder(spec, tags, (GaugeValue) values);
            case METER ->
                inOlder(spec, tags, YammerViews.meter((MeterRates) values, spec.eventType(), TimeUnit.SECONDS));
            case SHARE ->
                inOlder(spec, tags, YammerViews.meter((MeterRates) values, spec.eventType(), TimeUnit.NANOSECONDS));
            case HISTOGRAM -> inOlder(spec, tags, YammerViews.histogram((SummaryValues) values));
            case TIMER ->
                inOlder(spec, tags, YammerViews.timer((SummaryValues) values, ((SummaryValues) values).rates()));
        };
    }

    private Runnable inNewer(BeanSpec spec, Map<String, String> tags, GaugeValue gauge) {
        var name = newer.metricName(spec.name(), spec.type(), tags);
        Measurable value = (config, nowMs) -> gauge.value().doubleValue();
        newer.addMetricIfAbsent(name, null, value);
        return () -> newer.removeMetric(name);
    }

    private static Runnable inOlder(BeanSpec spec, Map<String, String> tags, Metric metric) {
        MetricName name = new KafkaMetricsGroup(spec.domain(), spec.type()).metricName(spec.name(), tags);
        put(name, metric);
        return () -> remove(name);
    }

    /** Replaces a metric of that name: the library has a timer of flushes that knows only the metadata log. */
    private static void put(MetricName name, Metric metric) {
        remove(name);
        change(name, () -> YammerViews.add(KafkaYammerMetrics.defaultRegistry(), name, metric));
    }

    private static void remove(MetricName name) {
        change(name, () -> KafkaYammerMetrics.defaultRegistry().removeMetric(name));
    }

    /** The older registry passes on what its listeners throw, and this may be the controller's thread. */
    private static void change(MetricName name, Runnable change) {
        try {
            change.run();
        } catch (Exception | Error e) {
            LOG.warn("a metrics reporter has failed for {}: {}", name, PluginFailure.reason(e));
        }
    }
}
