package io.highwater.broker.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings that Kafka 3 took and Kafka 4 does not, and what stands in for them. For the image and the test kit, where
 * they take the place of a Kafka 3.
 */
public final class Kafka3Settings {
    /** Of a topic. */
    public static final String SEGMENT_BYTES = "segment.bytes";

    /** Of a topic. It has no lower limit, and wins over {@link #SEGMENT_BYTES}. */
    public static final String SMALL_SEGMENT_BYTES = "internal.segment.bytes";

    private static final int MIN_SEGMENT_BYTES_OF_3 = 14;
    private static final int MIN_SEGMENT_BYTES_OF_4 = 1 << 20;

    private static final Map<String, List<String>> SUCCESSORS_OF_BROKER = new TreeMap<>(Map.of(
            "delegation.token.master.key",
            List.of("delegation.token.secret.key"),
            "log.message.timestamp.difference.max.ms",
            List.of("log.message.timestamp.before.max.ms", "log.message.timestamp.after.max.ms")));

    /** The first two concern only clients that are too old for Kafka 4. */
    private static final Map<String, List<String>> SUCCESSORS_OF_TOPIC = Map.of(
            "message.format.version",
            List.of(),
            "message.downconversion.enable",
            List.of(),
            "message.timestamp.difference.max.ms",
            List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms"));

    private Kafka3Settings() {}

    /** The names under which a topic gets this setting; its own, if Kafka 4 takes it or Kafka 3 did not. */
    public static List<String> namesForTopic(String name, @Nullable String value) {
        if (name.equals(SEGMENT_BYTES) && value != null && value.strip().matches("\\d{1,7}")) {
            int bytes = Integer.parseInt(value.strip());
            return List.of(
                    bytes >= MIN_SEGMENT_BYTES_OF_3 && bytes < MIN_SEGMENT_BYTES_OF_4 ? SMALL_SEGMENT_BYTES : name);
        }
        return SUCCESSORS_OF_TOPIC.getOrDefault(name, List.of(name));
    }

    /** Gives the settings of a broker their new names, unless these are set too. */
    public static void rename(Map<String, String> settings, Consumer<String> notes) {
        SUCCESSORS_OF_BROKER.forEach((old, names) -> {
            String value = settings.remove(old);
            if (value != null) {
                names.forEach(name -> settings.putIfAbsent(name, value));
                notes.accept(old + " is taken for " + String.join(" and ", names));
            }
        });
    }

    /** The authorizer that stands in for one that keeps its ACLs in ZooKeeper; any other stays. */
    public static String authorizer(String className) {
        return className.matches("kafka\\.security\\.(authorizer\\.|auth\\.Simple)AclAuthorizer")
                ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
                : className;
    }

    /** Replaces each value of a broker that Kafka 4 refuses by the nearest one that it takes. */
    public static void replaceValues(Map<String, String> settings, Consumer<String> notes) {
        for (String name : List.copyOf(settings.keySet())) {
            String old = settings.getOrDefault(name, "").strip();
            String now = replacementOf(name).apply(old);
            if (!now.equals(old)) {
                settings.put(name, now);
                notes.accept(name + " is " + now + " in place of " + old + ", which Kafka 4 does not take");
            }
        }
    }

    private static UnaryOperator<String> replacementOf(String name) {
        return switch (name) {
            case "listeners", "advertised.listeners", "log.dirs", "metric.reporters", "sasl.enabled.mechanisms" ->
                value -> value.replaceAll("^[\\s,]+|,[\\s,]*(?=,|$)", "");
            case "remote.log.manager.copier.thread.pool.size", "remote.log.manager.expiration.thread.pool.size" ->
                value -> value.equals("-1") ? "10" : value;
            case "authorizer.class.name" -> Kafka3Settings::authorizer;
            case "log.segment.bytes" ->
                value -> value.matches("\\d{1,7}")
                        ? Integer.toString(Math.max(MIN_SEGMENT_BYTES_OF_4, Integer.parseInt(value)))
                        : value;
            case "num.replica.fetchers" -> value -> value.equals("0") ? "1" : value;
            case "broker.id", "node.id" -> value -> value.equals("-1") ? "1" : value;
            default ->
                value -> name.endsWith("callback.handler.class")
                        ? value.replace(".oauthbearer.secured.", ".oauthbearer.")
                        : value;
        };
    }
}
