package io.highwater.broker.boot;

import io.highwater.broker.api.LongWork;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.SettingTable;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.quota.ClientRates;
import io.highwater.broker.limits.quota.QuotaWindows;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.net.ClientRefusals;
import io.highwater.broker.net.ConnectionCapacity;
import io.highwater.broker.net.ConnectionLimits;
import io.highwater.broker.net.ListenerSettings;
import io.highwater.broker.net.NetworkContext;
import io.highwater.broker.net.ReachedAddress;
import io.highwater.broker.net.SocketSettings;
import io.highwater.broker.replicas.ProcessLimits;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.scheduling.Clock;
import io.highwater.storage.segment.OpenSegmentLimit;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.network.ListenerName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the settings of the network from the configuration. */
final class NetworkSettings {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkSettings.class);
    private static final String MAX_CONNECTIONS = "max.connections";
    private static final String CREATION_RATE = "max.connection.creation.rate";
    private static final String PER_IP_OVERRIDES = "max.connections.per.ip.overrides";

    private NetworkSettings() {}

    static NetworkContext context(BrokerConfig config, Metrics metrics, Authorizer authorizer, Clock clock) {
        MemoryBudget memory = MemoryBudget.ofProcess(clock);
        long frameBytes = config.getLong("queued.max.request.bytes");
        if (frameBytes > 0) {
            memory.pool(Pool.FRAMES).setMaxBytes(frameBytes);
        }
        metrics.add(memory);
        return new NetworkContext(
                new SocketSettings(
                                config.getInt("socket.request.max.bytes"),
                                config.getInt("socket.send.buffer.bytes"),
                                config.getInt("socket.receive.buffer.bytes"),
                                config.getInt("socket.listen.backlog.size"),
                                config.getLong("connections.max.idle.ms"))
                        .withPipelining(config.getBoolean("highwater.produce.pipelining.enable")),
                memory,
                new LongWork(memory),
                connectionLimits(config, memory),
                new ClientRates(quotaWindows(config)),
                metrics.network(),
                new ClientRefusals(clock),
                authorizer,
                clock);
    }

    private static ConnectionLimits connectionLimits(BrokerConfig config, MemoryBudget memory) {
        OpenSegmentLimit segments = ProcessLimits.of(config);
        int capacity = ConnectionCapacity.of(segments.maxFiles(), segments.ownFiles());
        return new ConnectionLimits(limits(config), capacity, memory.pool(Pool.CONNECTIONS), memory.clock());
    }

    /** Applies changes of the connection limits. After an invalid change, the old limits remain. */
    static void follow(LiveConfig live, NetworkContext network) {
        live.beforeChange((then, named) -> {
            if (named.contains(PER_IP_OVERRIDES)) {
                var unused = overrides(then);
            }
        });
        live.onChange(now -> {
            try {
                network.connections().update(limits(now));
            } catch (StartRefusedException e) {
                LOG.warn("a dynamic setting has no effect: {}", e.getMessage());
            }
        });
    }

    /** The configured connection limits. */
    static ConnectionLimits.Limits limits(BrokerConfig config) {
        Map<String, ConnectionLimits.OfListener> listeners = new HashMap<>();
        boolean brokersAlone = config.brokerListeners().size() > 1;
        for (ListenerEndpoint listener : config.listeners()) {
            String name = listener.name();
            listeners.put(
                    name,
                    new ConnectionLimits.OfListener(
                            ofListener(config, name, MAX_CONNECTIONS),
                            ofListener(config, name, CREATION_RATE),
                            config.isControllerListener(name)
                                    || (brokersAlone && name.equals(config.interBrokerListenerName())),
                            config.isControllerListener(name)));
        }
        return new ConnectionLimits.Limits(
                config.getInt(MAX_CONNECTIONS),
                config.getInt(CREATION_RATE),
                quotaWindows(config).burstSeconds(),
                listeners,
                config.getInt("max.connections.per.ip"),
                overrides(config));
    }

    /** The value of {@code listener.name.NAME.SETTING}, or else of the setting. */
    private static int ofListener(BrokerConfig config, String listener, String setting) {
        String own = config.raw().get(new ListenerName(listener).configPrefix() + setting);
        Object value = own == null
                ? config.value(setting)
                : SettingTable.BROKER.get(setting).parse(own);
        return ((Number) Objects.requireNonNull(value)).intValue();
    }

    /** The settings of a listener, with its reserved port. */
    static ListenerSettings listener(BrokerConfig config, ListenerEndpoint listener, int port) {
        return new ListenerSettings(
                new ListenerName(listener.name()),
                listener.protocol(),
                listener.host(),
                port,
                config.isControllerListener(listener.name())
                        || listener.name().equals(config.interBrokerListenerName()),
                ReachedAddress.isAdvertised(config, listener));
    }

    private static Map<InetAddress, Integer> overrides(BrokerConfig config) {
        Map<InetAddress, Integer> overrides = new HashMap<>();
        String text = config.getString(PER_IP_OVERRIDES);
        for (String entry : text == null || text.isBlank() ? new String[0] : text.split(",")) {
            int colon = entry.lastIndexOf(':');
            try {
                for (InetAddress address : InetAddress.getAllByName(
                        entry.substring(0, Math.max(colon, 0)).trim())) {
                    overrides.put(
                            address, Integer.valueOf(entry.substring(colon + 1).trim()));
                }
            } catch (UnknownHostException | NumberFormatException e) {
                throw new StartRefusedException(
                        PER_IP_OVERRIDES + " has the invalid entry " + entry + "; use ADDRESS:NUMBER", e);
            }
        }
        return overrides;
    }

    private static QuotaWindows quotaWindows(BrokerConfig config) {
        return new QuotaWindows(config.getInt("quota.window.num"), config.getInt("quota.window.size.seconds"));
    }
}
