package io.highwater.broker.metrics.mbeans;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.PluginSettings;
import io.highwater.broker.metrics.Metrics;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.access.PluginThreads;
import io.highwater.controlplane.monitoring.KafkaRegistries;
import io.highwater.controlplane.monitoring.MetricReporters;
import io.highwater.controlplane.monitoring.TelemetryExporters;
import io.highwater.scheduling.ThreadPool;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the MBeans and the reporters of a node, from the moment when JMX is on or {@code metric.reporters} names a plugin.
 * Before that there is no thread and no MBean. Any thread, but no event loop.
 */
public final class KafkaMonitoring implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaMonitoring.class);
    private static final String REPORTERS = "metric.reporters";

    /** Without the start of its name, which the test kit's jar changes. */
    private static final String JMX_REPORTER = ".kafka.common.metrics.JmxReporter";

    /** An MBean takes 1 to 2 KiB. */
    private static final long BEAN_BYTES = 2 << 10;

    private final LiveConfig live;
    private final Metrics metrics;
    private final Supplier<KafkaRegistries> registries;
    private final Supplier<ClusterImage> image;
    private final TelemetryExporters exporters;
    private final long maxBeanBytes;
    private final Set<String> followed = new HashSet<>();

    /** A reporter may wait for the cluster while it starts, so the metadata must not wait for it. */
    private final Executor changes = ThreadPool.single("highwater-reporters", PluginThreads.MAX_WAITING);

    /** The newest value of the setting. */
    private volatile List<String> wanted = List.of();

    private volatile List<String> failures = List.of();

    private @Nullable Started started;
    private boolean closed;

    private record Started(MetricReporters reporters, Runnable hideNode, MBeanRefresher refresher) {}

    /** Does nothing before {@link #start}. */
    public KafkaMonitoring(
            LiveConfig live,
            Metrics metrics,
            Supplier<KafkaRegistries> registries,
            Supplier<ClusterImage> image,
            TelemetryExporters exporters,
            long maxBeanBytes) {
        this.maxBeanBytes = maxBeanBytes;
        this.exporters = exporters;
        this.live = live;
        this.metrics = metrics;
        this.registries = registries;
        this.image = image;
    }

    /** Whether the JVM has a JMX connector, or an agent that may read MBeans. */
    public static boolean isJmxOn() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .anyMatch(option -> option.startsWith("-Dcom.sun.management.")
                        || option.startsWith("-javaagent:")
                        || option.startsWith("-agentpath:"));
    }

    /** A sentence for each reporter of the setting that could not start. */
    public List<String> failures() {
        return failures;
    }

    /** Starts what is needed now, and follows the settings. A reporter that cannot start is logged and left out. */
    public void start(boolean jmxIsOn) {
        wanted = live.current().getList(REPORTERS);
        use(wanted, jmxIsOn);
        live.onChange(now -> {
            List<String> classes = now.getList(REPORTERS);
            if (!classes.equals(wanted)) {
                wanted = classes;
                changes.execute(() -> change(classes, jmxIsOn));
            }
        });
    }

    private void change(List<String> classes, boolean jmxIsOn) {
        try {
            use(classes, jmxIsOn);
        } catch (RuntimeException e) {
            LOG.error("a dynamic setting has no effect: {}", e.getMessage(), e);
        }
    }

    private synchronized void use(List<String> classes, boolean jmxIsOn) {
        boolean needed = jmxIsOn || started != null || !classes.stream().allMatch(name -> name.endsWith(JMX_REPORTER));
        if (closed || !needed) {
            return;
        }
        if (started == null) {
            started = showBeans(registries.get());
        }
        MetricReporters reporters = started.reporters();
        List<String> names = classes.stream()
                .map(name -> name.endsWith(JMX_REPORTER) ? JmxReporter.class.getName() : name)
                .toList();
        for (String name : names) {
            if (followed.add(name)) {
                PluginSettings.follow(live, reporters.settingsOf(name));
            }
        }
        List<ControlPlaneException> failed = reporters.use(names, live.current().raw());
        failed.forEach(e -> LOG.error("the node runs without a metrics reporter: {}", e.getMessage()));
        failures = failed.stream().map(e -> String.valueOf(e.getMessage())).toList();
    }

    private Started showBeans(KafkaRegistries in) {
        BrokerConfig config = live.current();
        try {
            KafkaRegistries.jmxFilter().configure(config.raw());
        } catch (ConfigException e) {
            LOG.error("the MBeans are not filtered: {}", e.getMessage());
        }
        PluginSettings.follow(live, KafkaRegistries.jmxFilter());
        MBeanNames names = new MBeanNames(id -> Optional.ofNullable(image.get().broker(id))
                .flatMap(broker -> broker.node(config.interBrokerListenerName())));
        MBeanView view = new MBeanView(metrics, in, names, maxBeanBytes / BEAN_BYTES);
        return new Started(in.newReporters(exporters), in.showNode(config.isBroker()), new MBeanRefresher(view));
    }

    /** Closes the reporters, which can still read the last values, and removes the MBeans. */
    @Override
    public synchronized void close() {
        closed = true;
        if (started != null) {
            started.reporters().close();
            started.refresher().close();
            started.hideNode().run();
            started = null;
        }
    }
}
