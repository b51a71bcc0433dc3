package io.highwater.testkit;

import io.highwater.broker.config.Kafka3Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Describes the cluster that takes the place of the Kafka which one of Spring's embedded brokers would start. */
final class SpringBrokerSettings {
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final Pattern PORT = Pattern.compile(":(\\d{1,5})\\s*(?=,|$)");

    /** The kit chooses directories and controllers. Spring's Kafka does not use {@code port} either. */
    private static final List<String> NOT_USED = List.of(
            "port",
            "log.dir",
            "log.dirs",
            "metadata.log.dir",
            "node.id",
            "broker.id",
            "process.roles",
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers");

    private final SpringBroker spring;
    private final Map<String, String> settings;
    private final ClusterPlan plan = new ClusterPlan();
    private final List<String> unused = new ArrayList<>();

    /** @param portsAreBusy whether to use free ports in KRaft mode, in place of those that the test names */
    SpringBrokerSettings(SpringBroker spring, boolean portsAreBusy) {
        this.spring = spring;
        this.settings = spring.settings();
        settings.remove(SpringBrokerCalls.ENABLED);
        plan.brokers(spring.count(), 0);
        if (spring.usesZooKeeper()) {
            asWithZooKeeper();
        } else {
            asWithKRaft(portsAreBusy);
        }
        if (spring.hasKafka3()) {
            asKafka3();
        }
        NOT_USED.forEach(this::leaveOut);
        setDefault("num.partitions", spring.partitions());
        setDefault("offsets.topic.num.partitions", spring.count());
        setDefault("transaction.state.log.num.partitions", spring.count());
        settings.forEach(plan::config);
        spring.topics().forEach(topic -> plan.topic(topic, spring.partitions()));
    }

    ClusterPlan plan() {
        return plan;
    }

    /** What the test has asked for, and does not get. */
    List<String> unused() {
        return unused;
    }

    /** The defaults and names that Kafka 4 has changed. A value that it refuses leaves the broker to Kafka. */
    private void asKafka3() {
        plan.topicsAsInKafka3();
        Kafka3Settings.rename(settings, note -> {});
        setDefault("log.message.timestamp.before.max.ms", Long.MAX_VALUE);
        setDefault("log.message.timestamp.after.max.ms", Long.MAX_VALUE);
    }

    private void asWithZooKeeper() {
        if (spring.count() == 1 && settings.getOrDefault("broker.id", "").matches("\\d{1,9}")) {
            plan.brokers(1, Integer.parseInt(settings.remove("broker.id")));
        }
        setDefault("controlled.shutdown.enable", spring.controlledShutdown());
        setDefault("default.replication.factor", spring.count());
        setDefault("offsets.topic.replication.factor", 1);
        setDefault("log.segment.delete.delay.ms", 1000);
        settings.computeIfPresent("authorizer.class.name", (name, value) -> Kafka3Settings.authorizer(value));
        listen("PLAINTEXT", spring.ports());
    }

    /** There Kafka always takes free ports, so tests pass although the ports that they name are in use. */
    private void asWithKRaft(boolean portsAreBusy) {
        setDefault("default.replication.factor", 1);
        setDefault("offsets.topic.replication.factor", spring.count());
        int[] ports = spring.ports();
        String listeners = settings.get(LISTENERS);
        if (listeners == null) {
            leaveOut(ADVERTISED);
            leaveOut("inter.broker.listener.name");
            settings.computeIfPresent("listener.security.protocol.map", (name, map) -> "EXTERNAL:PLAINTEXT," + map);
            if (portsAreBusy && Arrays.stream(ports).anyMatch(port -> port != 0)) {
                unused.add("the busy ports " + Arrays.toString(ports));
                ports = new int[ports.length];
            }
        } else if (!PORT.matcher(listeners)
                .results()
                .mapToInt(port -> Integer.parseInt(port.group(1)))
                .allMatch(port -> port == 0 || (spring.count() == 1 && !portsAreBusy))) {
            unused.add("the busy ports of " + listeners);
            settings.put(LISTENERS, PORT.matcher(listeners).replaceAll(":0"));
            leaveOut(ADVERTISED);
        }
        listen("EXTERNAL", ports);
    }

    /** @param name of the listener whose address Spring gives to tests; the kit gives that of the first */
    private void listen(String name, int[] ports) {
        String listeners = settings.get(LISTENERS);
        if (listeners == null) {
            for (int index = 0; index < ports.length; index++) {
                plan.config(index + 1, LISTENERS, name + "://localhost:" + ports[index]);
            }
            return;
        }
        settings.put(
                LISTENERS,
                Arrays.stream(listeners.split(","))
                        .map(String::trim)
                        .sorted(Comparator.comparing(
                                each -> !each.toUpperCase(Locale.ROOT).startsWith(name + ":")))
                        .collect(Collectors.joining(",")));
        if (!Arrays.stream(ports).allMatch(port -> port == 0 || AddressRules.hasPort(listeners, port))) {
            unused.add("the ports " + Arrays.toString(ports) + " beside listeners");
        }
    }

    private void setDefault(String name, Object value) {
        settings.putIfAbsent(name, value.toString());
    }

    private void leaveOut(String name) {
        if (settings.remove(name) != null) {
            unused.add("the setting " + name);
        }
    }
}
