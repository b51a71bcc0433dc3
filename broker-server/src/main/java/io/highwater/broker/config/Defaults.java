package io.highwater.broker.config;

import io.highwater.controlplane.Hosts;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Default settings for a start without a configuration file. */
public final class Defaults {
    public static final String DATA_DIRECTORY = "./highwater-data";

    private static final String LISTENERS = "listeners";
    private static final String CONTROLLER_ADDRESS = "127.0.0.1:9093";

    /**
     * Settings without a file: one node that is broker and controller, on loopback, with its data in the working
     * directory. Internal topics have one replica, and groups start without a delay.
     */
    static final Map<String, String> SINGLE_NODE = Map.ofEntries(
            Map.entry("process.roles", "broker,controller"),
            Map.entry("node.id", "1"),
            Map.entry(LISTENERS, "PLAINTEXT://127.0.0.1:9092,CONTROLLER://" + CONTROLLER_ADDRESS),
            Map.entry("controller.listener.names", "CONTROLLER"),
            Map.entry("controller.quorum.bootstrap.servers", CONTROLLER_ADDRESS),
            Map.entry("log.dirs", DATA_DIRECTORY),
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("group.streams.initial.rebalance.delay.ms", "0"),
            Map.entry("offsets.topic.replication.factor", "1"),
            Map.entry("share.coordinator.state.topic.replication.factor", "1"),
            Map.entry("share.coordinator.state.topic.min.isr", "1"),
            Map.entry("transaction.state.log.replication.factor", "1"),
            Map.entry("transaction.state.log.min.isr", "1"));

    private Defaults() {}

    /**
     * {@link #SINGLE_NODE} with overrides. The node finds its quorum at its own controller listener. If only a listener
     * for clients is given, the controller keeps its default one.
     */
    public static Map<String, String> singleNode(Map<String, String> said) {
        Map<String, String> all = new HashMap<>(SINGLE_NODE);
        all.putAll(said);
        String controllerName = all.getOrDefault("controller.listener.names", "")
                .split(",", -1)[0]
                .trim();
        String own = addressOf(controllerName, all.getOrDefault(LISTENERS, ""));
        if (own == null && all.getOrDefault("process.roles", "").contains("controller")) {
            own = CONTROLLER_ADDRESS;
            all.merge(LISTENERS, controllerName + "://" + own, (given, added) -> given + "," + added);
        }
        if (!said.containsKey(Quorum.BOOTSTRAP_SERVERS)) {
            if (said.containsKey(Quorum.VOTERS)) {
                all.remove(Quorum.BOOTSTRAP_SERVERS); // it would be asked instead of the voters
            } else if (own != null) {
                all.put(Quorum.BOOTSTRAP_SERVERS, reachable(own));
            }
        }
        return all;
    }

    /** An address without a port stays as it is: {@link Listeners} refuses it. */
    private static String reachable(String address) {
        int colon = address.lastIndexOf(':');
        return colon >= 0 && Hosts.isWildcard(Hosts.withoutPort(address))
                ? "localhost" + address.substring(colon)
                : address;
    }

    private static @Nullable String addressOf(String name, String listeners) {
        String prefix = name + "://";
        for (String listener : listeners.split(",", -1)) {
            if (listener.trim().startsWith(prefix)) {
                return listener.trim().substring(prefix.length());
            }
        }
        return null;
    }

    /** {@code broker.id} and {@code node.id} are one setting under two names. */
    static Map<String, String> withSynonyms(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        String nodeId = settings.get("node.id");
        String brokerId = settings.get("broker.id");
        if (brokerId == null && nodeId != null) {
            all.put(
                    "broker.id",
                    String.valueOf(SettingTable.BROKER.get("node.id").parse(nodeId)));
        } else if (nodeId == null && brokerId != null) {
            all.put("node.id", brokerId);
        }
        if (!settings.getOrDefault("highwater.tiered.store", "").isBlank()) {
            all.putIfAbsent("remote.log.storage.system.enable", "true");
        }
        return all;
    }
}
