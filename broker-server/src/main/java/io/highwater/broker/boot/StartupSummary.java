package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.net.ReachedAddress;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.LogDirectoryIdentity;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.DiskSpace;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log lines after a successful start: node, listeners, data directories, and warnings about unsafe settings.
 *
 * @param origin describes where the settings come from
 * @param ports the port of each listener and of HTTP
 */
record StartupSummary(BrokerConfig config, String origin, NodeIdentity identity, Map<String, Integer> ports) {
    private static final Logger LOG = LoggerFactory.getLogger("io.highwater.Summary");
    private static final long GIBIBYTE = 1L << 30;
    private static final long MEBIBYTE = 1L << 20;

    /** Logs it, with the time since {@code startNanos}. */
    void log(long tookMs, Clock clock) {
        config.warnings().forEach(LOG::warn);
        SecurityWarnings.of(config, clock.now()).forEach(LOG::warn);
        LOG.info(String.join("\n", lines(tookMs)));
        LOG.info("Kafka Server started: scripts and test containers wait for these words");
        if (config.fromFile().containsKey("zookeeper.connect")) {
            LOG.info(
                    "[KafkaServer id={}] started (kafka.server.KafkaServer): with ZooKeeper, they wait for these",
                    identity.nodeId());
        }
    }

    private List<String> lines(long tookMs) {
        List<String> lines = new ArrayList<>();
        lines.add("Highwater " + Version.own() + " serves after " + tookMs + " ms (" + sinceProcessStart()
                + " since the process started)");
        add(
                lines,
                "node",
                identity.nodeId() + " (" + String.join(", ", config.getList("process.roles")) + ") of cluster "
                        + identity.clusterId() + (identity.newlyFormatted() ? ", formatted just now" : ""));
        add(lines, "listeners", config.listeners().stream().map(this::listener).collect(Collectors.joining(", ")));
        if (config.brokerListeners().stream().anyMatch(each -> ReachedAddress.isAdvertised(config, each))) {
            add(
                    lines,
                    "advertised",
                    "each client gets the address it connected to; advertised.listeners sets a fixed one");
        }
        Integer http = ports.get(ReservedPorts.HTTP);
        if (http != null) {
            String scheme = config.http().isEncrypted() ? "https://" : "http://";
            add(
                    lines,
                    "http",
                    scheme + Hosts.withPort(config.http().host(), http) + " (live view), /metrics, /healthz, /readyz");
        }
        for (LogDirectoryIdentity directory : identity.directories()) {
            add(lines, "data", directory.path() + " (" + freeSpace(directory.path()) + ")");
        }
        add(lines, "settings", origin);
        add(
                lines,
                "java",
                System.getProperty("java.version") + ", heap up to " + MemoryBudget.maxHeapBytes() / MEBIBYTE + " MiB");
        return lines;
    }

    private static void add(List<String> lines, String name, String value) {
        lines.add(String.format("  %-10s %s", name, value));
    }

    private String listener(ListenerEndpoint endpoint) {
        return endpoint.at(endpoint.host(), ports.getOrDefault(endpoint.name(), endpoint.port()))
                .toString();
    }

    private static String sinceProcessStart() {
        return ManagementFactory.getRuntimeMXBean().getUptime() + " ms";
    }

    private static String freeSpace(Path directory) {
        try {
            return DiskSpace.of(directory).usableBytes() / GIBIBYTE + " GiB free";
        } catch (IOException e) {
            return "free space unknown: " + Reason.of(e);
        }
    }
}
