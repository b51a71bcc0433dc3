package io.highwater.testkit;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The system properties in which Spring's embedded broker leaves its address. They are set only while a test of that
 * cluster runs, because they would override the settings of another test's application. Any thread.
 */
final class AddressProperties {
    static final String BROKERS = "spring.embedded.kafka.brokers";
    static final String OF_BOOT = "spring.kafka.bootstrap-servers";

    private static final Map<String, Optional<String>> BEFORE = new HashMap<>();
    private static boolean areShared;

    private AddressProperties() {}

    /** Empty if the test neither names one nor has Spring's tools for Kafka. */
    static Set<String> namesFor(HighwaterCluster wanted) {
        Set<String> names = new LinkedHashSet<>();
        if (SpringSupport.hasEmbeddedKafka()) {
            names.add(BROKERS);
            names.add(System.getProperty(BROKERS + ".property", OF_BOOT));
        }
        if (!wanted.bootstrapServersProperty().isEmpty()) {
            names.add(wanted.bootstrapServersProperty());
        }
        return names;
    }

    static synchronized void set(HighwaterCluster wanted, String servers) {
        restore();
        if (!areShared) {
            namesFor(wanted).forEach(name -> BEFORE.put(name, Optional.ofNullable(System.setProperty(name, servers))));
        }
    }

    static synchronized void restore() {
        BEFORE.forEach((name, value) ->
                value.ifPresentOrElse(before -> System.setProperty(name, before), () -> System.clearProperty(name)));
        BEFORE.clear();
    }

    /** Tests run in parallel, so none can have these properties for itself. */
    static synchronized void onParallelTests() {
        areShared = true;
        restore();
    }

    static synchronized boolean canBeSet() {
        return !areShared;
    }
}
