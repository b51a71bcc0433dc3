package io.highwater.cli.image;

import io.highwater.broker.config.Listeners;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds in the settings of one broker with ZooKeeper the signs that it has others beside it. Pure. */
final class SeveralBrokers {
    private static final String OFFSET_REPLICAS = "offsets.topic.replication.factor";
    private static final List<String> REPLICAS = List.of(
            OFFSET_REPLICAS,
            "default.replication.factor",
            "min.insync.replicas",
            "transaction.state.log.replication.factor",
            "transaction.state.log.min.isr");

    /** Such as kafka2 or broker-0.example, and neither an IP address nor the id of a container. */
    private static final Pattern NUMBERED_HOST = Pattern.compile("://([a-zA-Z_-]+(\\d{1,2}))[.:]");

    private SeveralBrokers() {}

    /** The sign and what to do instead, on one line; empty if the broker seems to be alone. */
    static Optional<String> advice(Map<String, String> given) {
        return sign(given)
                .map(sign -> sign + " suggests several brokers, which cannot find each other without ZooKeeper. "
                        + remedy(given));
    }

    /** Only the user has the passwords or certificates with which secured nodes can log in to their controllers. */
    private static String remedy(Map<String, String> given) {
        if (new DraftSettings(given).isSecured()) {
            return "They need KRaft controllers, whose listener must be secured like the others, because anyone who"
                    + " reaches it can change the whole cluster: see docs/start/container.md and docs/operate/security.md";
        }
        return "In place of KAFKA_ZOOKEEPER_CONNECT, give each these variables, with every broker among the voters"
                + " (also if there is only one), and with KAFKA_CFG_ for KAFKA_ if the others begin so: "
                + String.join(" ", variables(given));
    }

    private static Optional<String> sign(Map<String, String> given) {
        for (String name : REPLICAS) {
            if (number(given.getOrDefault(name, "")) > 1) {
                return Optional.of(name + "=" + given.get(name));
            }
        }
        if (idOf(given) % 100 > 1) { // counts begin at 0, 1, 101 or 1001
            return Optional.of("the broker id " + idOf(given));
        }
        // A lone broker has to lower this from 3, unless its image does.
        boolean hasOneReplica = given.containsKey(OFFSET_REPLICAS);
        return NUMBERED_HOST
                .matcher(given.getOrDefault(Listeners.ADVERTISED, ""))
                .results()
                .filter(host -> number(host.group(2)) > 1 || !hasOneReplica)
                .map(host ->
                        "the host name " + host.group(1) + (hasOneReplica ? "" : " without " + OFFSET_REPLICAS + "=1"))
                .findFirst();
    }

    private static List<String> variables(Map<String, String> given) {
        Matcher host = NUMBERED_HOST.matcher(given.getOrDefault(Listeners.ADVERTISED, ""));
        String port = "9099"; // those that follow 9092 usually belong to the other brokers
        return List.of(
                "KAFKA_PROCESS_ROLES=broker,controller",
                "KAFKA_NODE_ID=" + idOf(given),
                "KAFKA_CONTROLLER_QUORUM_VOTERS=" + idOf(given) + "@" + (host.find() ? host.group(1) : "HOST") + ":"
                        + port + ",ID@HOST:" + port,
                "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
                "KAFKA_LISTENERS=" + given.getOrDefault(Listeners.LISTENERS, "PLAINTEXT://:9092") + ",CONTROLLER://:"
                        + port,
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP="
                        + given.getOrDefault(Listeners.PROTOCOL_MAP, "PLAINTEXT:PLAINTEXT") + ",CONTROLLER:PLAINTEXT");
    }

    private static int idOf(Map<String, String> given) {
        return number(given.getOrDefault("node.id", given.getOrDefault("broker.id", "")));
    }

    /** 1 for anything else, which the check of the settings then judges. */
    private static int number(String text) {
        return text.strip().matches("\\d{1,9}") ? Integer.parseInt(text.strip()) : 1;
    }
}
