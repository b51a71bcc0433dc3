package io.highwater.testkit;

import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.platform.commons.support.AnnotationSupport;

/** Makes a builder of a {@link HighwaterCluster}. */
final class AnnotatedCluster {
    private static final String PARTITIONS = "num.partitions";
    private static final Pattern PROVIDER = Pattern.compile("config\\.providers\\.([^=\\s]+)\\.class");
    private static final Pattern LISTENERS = Pattern.compile("(?m)^\\s*listeners[\\s:=]");

    private AnnotatedCluster() {}

    /** That of a class or method. */
    static Optional<HighwaterCluster> find(AnnotatedElement element) {
        return AnnotationSupport.findAnnotation(element, HighwaterCluster.class)
                .map(found -> SpringSupport.PRESENT
                        .map(spring -> spring.merged(element, found))
                        .orElse(found));
    }

    /** Whether a test may know the address of its cluster without asking for it. */
    static boolean isFoundWithoutParameter(HighwaterCluster wanted) {
        return wanted.ports().length > 0
                || !wanted.configLocation().isEmpty()
                || !AddressProperties.namesFor(wanted).isEmpty()
                || Arrays.stream(wanted.config()).anyMatch(LISTENERS.asPredicate());
    }

    /** Whether the cluster can only start with the properties of an application. */
    static boolean hasPlaceholders(HighwaterCluster wanted) {
        return !wanted.configLocation().isEmpty()
                || wanted.apply().contains("${")
                || Arrays.stream(wanted.topics()).anyMatch(topic -> topic.contains("${"))
                || Arrays.stream(wanted.config()).anyMatch(setting -> hasPlaceholder(setting, wanted));
    }

    /** The variables of Kafka's {@code config.providers} look the same, and are left to the broker. */
    private static boolean hasPlaceholder(String setting, HighwaterCluster wanted) {
        return setting.contains("${")
                && Arrays.stream(wanted.config())
                        .flatMap(text -> PROVIDER.matcher(text).results())
                        .noneMatch(provider -> setting.contains("${" + provider.group(1) + ":"));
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
        if (!wanted.configLocation().isEmpty()) {
            SettingTexts.read(inSetting.apply(wanted.configLocation()))
                    .forEach((name, value) -> settings.put(name, inSetting.apply(value)));
        }
        for (String given : wanted.config()) {
            settings.putAll(SettingTexts.parse(hasPlaceholder(given, wanted) ? inSetting.apply(given) : given));
        }
        HighwaterTestCluster.Builder builder =
                HighwaterTestCluster.builder().brokers(wanted.brokers()).ports(wanted.ports());
        settings.forEach(builder::config);
        for (String topic : wanted.topics()) {
            builder.topic(inTopic.apply(topic), wanted.partitions());
        }
        return wanted.apply().isEmpty() ? builder : builder.apply(inSetting.apply(wanted.apply()));
    }
}
