package io.highwater.testkit;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Makes a builder of a {@link HighwaterCluster}. */
final class AnnotatedCluster {
    private static final String PARTITIONS = "num.partitions";

    private AnnotatedCluster() {}

    /** Whether a test may know the address of its cluster without asking for it. */
    static boolean isFoundWithoutParameter(HighwaterCluster wanted) {
        return wanted.ports().length > 0
                || !wanted.bootstrapServersProperty().isEmpty()
                || Arrays.stream(wanted.config()).anyMatch(setting -> setting.startsWith("listeners="));
    }

    /** @param topicNames resolves the placeholders of a framework */
    static HighwaterTestCluster.Builder builder(HighwaterCluster wanted, UnaryOperator<String> topicNames) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (wanted.partitions() < 0) {
            throw new IllegalArgumentException("partitions must be 1 or more, not " + wanted.partitions());
        }
        if (wanted.partitions() > 0) {
            settings.put(PARTITIONS, Integer.toString(wanted.partitions()));
        }
        for (String setting : wanted.config()) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("a setting must be name=value, not '" + setting + "'");
            }
            settings.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        HighwaterTestCluster.Builder builder =
                HighwaterTestCluster.builder().brokers(wanted.brokers()).ports(wanted.ports());
        settings.forEach(builder::config);
        for (String topic : wanted.topics()) {
            builder.topic(topicNames.apply(topic), wanted.partitions());
        }
        return builder;
    }
}
