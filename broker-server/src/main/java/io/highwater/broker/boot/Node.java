package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.ListenerEndpoint;
import io.highwater.broker.config.Setting;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.Role;
import io.highwater.coordination.group.GroupSettingRules;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Converts the configuration of this node to {@link NodeSettings} for the control plane. */
public final class Node {
    private static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";

    private Node() {}

    /** With the configured ports; free ports are still 0. */
    public static NodeSettings settings(BrokerConfig config) {
        return settings(config, Map.of());
    }

    /**
     * With the reserved ports.
     *
     * @param ports the reserved ports by listener name; other listeners keep their configured port
     */
    static NodeSettings settings(BrokerConfig config, Map<String, Integer> ports) {
        NodeSettings.Builder node = NodeSettings.node(config.nodeId(), roles(config))
                .logDirectories(config.logDirs().toArray(Path[]::new))
                .metadataLogDirectory(config.metadataLogDir())
                .controllerListenerNames(config.controllerListenerNames())
                .controllerProtocol(config.listenerProtocols()
                        .getOrDefault(config.controllerListenerNames().get(0), SecurityProtocol.PLAINTEXT))
                .rack(config.rack())
                .brokerDefinition(SettingTable.BROKER.definition())
                .groupSettingCheck(Node::checkGroupSetting)
                .properties(properties(config, ports));
        if (config.isBroker()) {
            config.advertisedBrokerListeners().forEach(each -> node.brokerEndpoint(endpoint(each, ports)));
            config.http().advertised().ifPresent(each -> node.brokerEndpoint(httpEndpoint(each, ports)));
        }
        if (config.isController()) {
            config.advertisedControllerListeners().forEach(each -> node.controllerEndpoint(endpoint(each, ports)));
        }
        return node.build();
    }

    /** Not against the limits of the brokers, which a controller does not know. */
    private static void checkGroupSetting(String name, String value) {
        Setting setting = SettingTable.GROUP.find(name);
        if (setting == null) {
            throw new ConfigException("Unknown group config name: " + name);
        }
        try {
            setting.parse(value);
        } catch (InvalidSettingException e) {
            throw new ConfigException(e.getMessage());
        }
        String refusal = GroupSettingRules.refusalOfNew(name, value);
        if (refusal != null) {
            throw new ConfigException(refusal);
        }
    }

    private static Role[] roles(BrokerConfig config) {
        List<Role> roles = new ArrayList<>();
        if (config.isBroker()) {
            roles.add(Role.BROKER);
        }
        if (config.isController()) {
            roles.add(Role.CONTROLLER);
        }
        return roles.toArray(Role[]::new);
    }

    /** A single controller on a free port is its own quorum, because no other node can know its address. */
    private static Map<String, String> properties(BrokerConfig config, Map<String, Integer> ports) {
        Map<String, String> properties = new HashMap<>(config.fromFile());
        List<ListenerEndpoint> controllers = config.advertisedControllerListeners();
        if (config.isController()
                && config.quorumVoters().isEmpty()
                && controllers.get(0).port() == 0) {
            Endpoint own = endpoint(controllers.get(0), ports);
            properties.put(BOOTSTRAP_SERVERS, Hosts.withPort(own.host(), own.port()));
        }
        return properties;
    }

    private static Endpoint endpoint(ListenerEndpoint listener, Map<String, Integer> ports) {
        int port = listener.port() != 0 ? listener.port() : ports.getOrDefault(listener.name(), 0);
        return new Endpoint(listener.name(), listener.protocol(), host(listener), port);
    }

    /** The HTTP address, as an additional listener. Clients ignore it, because they do not know its name. */
    private static Endpoint httpEndpoint(ListenerEndpoint http, Map<String, Integer> ports) {
        int port = ports.getOrDefault(ReservedPorts.HTTP, http.port());
        return new Endpoint(http.name(), http.protocol(), host(http), port);
    }

    /** The host names that HTTP requests may use: the advertised ones, and {@code highwater.http.allowed.hosts}. */
    static Set<String> hostNames(BrokerConfig config) {
        Set<String> names = new HashSet<>(config.getList("highwater.http.allowed.hosts"));
        config.advertisedBrokerListeners().forEach(each -> names.add(host(each)));
        config.http().advertised().ifPresent(http -> {
            names.add(host(http));
            if (http.host().isEmpty()) {
                names.add(OwnName.WITHOUT_DOMAIN);
            }
        });
        return names;
    }

    public static String host(ListenerEndpoint listener) {
        return listener.host().isEmpty() ? OwnName.VALUE : listener.host();
    }

    /**
     * The host name that is advertised for a listener on all interfaces, as in Kafka. Resolved only once, because HTTP
     * accepts only advertised names.
     */
    private static final class OwnName {
        static final String VALUE = find(InetAddress::getCanonicalHostName);

        /** The short name, which people use in the same network. */
        static final String WITHOUT_DOMAIN = find(InetAddress::getHostName);

        private static String find(Function<InetAddress, String> name) {
            try {
                return name.apply(InetAddress.getLocalHost());
            } catch (UnknownHostException e) {
                return "localhost";
            }
        }
    }
}
