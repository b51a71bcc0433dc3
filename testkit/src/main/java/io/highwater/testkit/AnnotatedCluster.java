package io.highwater.testkit;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Makes a builder of a {@link HighwaterCluster}. */
final class AnnotatedCluster {
    private static final String PARTITIONS = "num.partitions";
    private static final Pattern PROVIDER = Pattern.compile("\\s*config\\.providers\\.([^=]+)\\.class");

    private AnnotatedCluster() {}

    /** Whether a test may know the address of its cluster without asking for it. */
    static boolean isFoundWithoutParameter(HighwaterCluster wanted) {
        return wanted.ports().length > 0
                || !wanted.bootstrapServersProperty().isEmpty()
                || Arrays.stream(wanted.config()).anyMatch(setting -> setting.matches("(?s)\\s*listeners\\s*=.*"));
    }

    /** Whether the cluster can only start with the properties of an application. */
    static boolean hasPlaceholders(HighwaterCluster wanted) {
        return Arrays.stream(wanted.topics()).anyMatch(topic -> topic.contains("${"))
                || Arrays.stream(wanted.config()).anyMatch(setting -> hasPlaceholder(setting, wanted));
    }

    /** The variables of Kafka's {@code config.providers} look the same, and are left to the broker. */
    private static boolean hasPlaceholder(String setting, HighwaterCluster wanted) {
        return setting.contains("${")
                && Arrays.stream(wanted.config())
                        .map(PROVIDER::matcher)
                        .noneMatch(
                                provider -> provider.lookingAt() && setting.contains("${" + provider.group(1) + ":"));
    }

    static HighwaterTestCluster.Builder builder(HighwaterCluster wanted) {
        return builder(wanted, UnaryOperator.identity(), UnaryOperator.identity());
    }

    /** The two functions resolve the placeholders of a framework. */
    static HighwaterTestCluster.Builder builder(
            HighwaterCluster wanted, UnaryOperator<String> inTopic, UnaryOperator<String> inSetting) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (wanted.partitions() < 0) {
            throw new IllegalArgumentException("partitions must be 1 or more, not " + wanted.partitions());
        }
        if (wanted.partitions() > 0) {
            settings.put(PARTITIONS, Integer.toString(wanted.partitions()));
        }
        for (String given : wanted.config()) {
            String setting = hasPlaceholder(given, wanted) ? inSetting.apply(given) : given;
            if (setting.isBlank()) {
                continue;
            }
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("a setting must be name=value, not '" + setting + "'");
            }
            settings.put(
                    setting.substring(0, equals).strip(),
                    setting.substring(equals + 1).stripLeading());
        }
        HighwaterTestCluster.Builder builder =
                HighwaterTestCluster.builder().brokers(wanted.brokers()).ports(wanted.ports());
        settings.forEach(builder::config);
        for (String topic : wanted.topics()) {
            builder.topic(inTopic.apply(topic), wanted.partitions());
        }
        return builder;
    }
}
