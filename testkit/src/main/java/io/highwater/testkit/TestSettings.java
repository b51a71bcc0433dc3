package io.highwater.testkit;

import io.highwater.broker.api.groups.HeartbeatPace;
import io.highwater.broker.config.ReplicationDefaults;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings of a test's brokers: Kafka's defaults, except for those that would make a test wait or need more
 * brokers.
 */
final class TestSettings {
    private static final String FIRST_ELECTION_MS = "50";
    private static final String ELECTION_MS = "200";
    private static final String SHARE_HEARTBEAT_MS = "200";

    private TestSettings() {}

    /**
     * The settings that all brokers have in common.
     *
     * @param given overrides the defaults
     */
    static Map<String, String> common(int brokers, Map<String, String> given) {
        Map<String, String> settings = new HashMap<>(ReplicationDefaults.of(brokers));
        // It would also apply to a test's topics with two replicas, which could then not lose one.
        settings.remove("min.insync.replicas");
        if (brokers == 2) { // without one of them no controller is left, so a second replica would only stop writes
            settings.remove("default.replication.factor");
        }
        settings.put("process.roles", "broker,controller");
        settings.put("controller.listener.names", TestListeners.CONTROLLER);
        // A share consumer gets its partitions with a later heartbeat than its first.
        settings.put("group.share.min.heartbeat.interval.ms", SHARE_HEARTBEAT_MS);
        settings.put(
                "group.share.heartbeat.interval.ms",
                given.getOrDefault("group.share.min.heartbeat.interval.ms", SHARE_HEARTBEAT_MS));
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("group.streams.initial.rebalance.delay.ms", "0");
        settings.put(HeartbeatPace.SETTING, "true");
        if (hasFastRebalances(given)) {
            // Otherwise a member that joins within a second of another one gets its partitions after that second.
            for (String group : List.of("group.consumer.", "group.share.", "group.streams.")) {
                settings.put(
                        group + "assignment.interval.ms",
                        given.getOrDefault(group + "min.assignment.interval.ms", "0"));
            }
        }
        settings.put("highwater.http.port", "-1");
        // No test outlives a power loss.
        settings.put("highwater.transaction.flush.enable", "false");
        // A leader stays where a test has seen it, and moves do not depend on how full the machine's disk is.
        settings.put("leader.imbalance.check.interval.seconds", "300");
        settings.put("highwater.balance.disk.max.percent", "100");
        // A test that holds fetches or cuts links sees what it would see with Kafka.
        settings.put("highwater.link.watch.enable", "false");
        // With Kafka's 50 partitions, the first consumer waits longer.
        settings.put("offsets.topic.num.partitions", Integer.toString(brokers));
        settings.put("transaction.state.log.num.partitions", Integer.toString(brokers));
        settings.put("share.coordinator.state.topic.num.partitions", Integer.toString(brokers));
        if (brokers > 1) {
            // All brokers are in one process, so short timeouts are enough to notice a dead one.
            settings.put("controller.quorum.election.backoff.max.ms", "200");
            settings.put("highwater.election.max.wait.ms", "5000");
            // Longer than the pauses of a busy machine: after one, another controller could take over.
            settings.put("controller.quorum.fetch.timeout.ms", "4000");
            settings.put("broker.heartbeat.interval.ms", "500");
        }
        settings.putAll(given);
        return settings;
    }

    static boolean hasFastRebalances(Map<String, String> given) {
        return Boolean.parseBoolean(
                given.getOrDefault(HeartbeatPace.SETTING, "true").strip());
    }

    /** {@code num.partitions}. */
    static int defaultPartitions(Map<String, String> given) {
        String value = given.getOrDefault("num.partitions", "1").trim();
        if (!value.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("num.partitions must be a number, not '" + value + "'");
        }
        return Integer.parseInt(value);
    }

    /** The same for a broker that joins the running cluster of these controllers, and is none itself. */
    static Map<String, String> ofAdded(TestBroker broker, List<TestBroker> controllers, String clusterId) {
        Map<String, String> settings = own(broker, controllers, clusterId);
        settings.put("highwater.cluster.id", clusterId);
        settings.put("controller.quorum.election.timeout.ms", ELECTION_MS);
        settings.replace(
                "controller.quorum.bootstrap.servers", controllers.get(0).controllerAddress());
        return settings;
    }

    /** Those of a node that is only a controller, beside brokers with these settings. */
    static Map<String, String> ofController(Map<String, String> common) {
        Map<String, String> settings = new HashMap<>(common);
        settings.keySet().removeAll(List.of("listeners", "advertised.listeners", "inter.broker.listener.name"));
        settings.put("process.roles", "controller");
        return settings;
    }

    /** The settings of one broker: its id, and the addresses of the controllers. */
    static Map<String, String> own(TestBroker broker, List<TestBroker> all, String clusterId) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", Integer.toString(broker.id()));
        settings.put("log.dirs", broker.directory().toString());
        if (all.size() == 1) {
            settings.put("controller.quorum.bootstrap.servers", broker.controllerAddress());
        } else {
            settings.put("highwater.cluster.id", clusterId);
            // Broker 1 becomes a candidate first. With the same timeout, all could become candidates at the same time.
            settings.put(
                    "controller.quorum.election.timeout.ms",
                    broker.equals(all.get(0)) ? FIRST_ELECTION_MS : ELECTION_MS);
            settings.put(
                    "controller.quorum.voters",
                    all.stream()
                            .map(each -> each.id() + "@" + each.controllerAddress())
                            .collect(Collectors.joining(",")));
        }
        return settings;
    }
}
