package io.highwater.testkit;

import java.lang.annotation.Annotation;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Starts and ends a cluster for each of Spring's embedded brokers. Not for tests: it is public for
 * {@code highwater-spring-kafka-test}, which makes Spring's classes call it. Any thread.
 */
public final class SpringBrokerCalls {
    /** The system property whose value {@code false} leaves Spring's brokers to Kafka; as a broker property, one. */
    public static final String ENABLED = "highwater.spring.enabled";

    private static final String BROKERS = AddressProperties.BROKERS;
    private static final Map<Object, ServedBroker> RUNNING = Collections.synchronizedMap(new IdentityHashMap<>());
    private static final Set<Object> OF_KAFKA =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private SpringBrokerCalls() {}

    /** Whether the method of this name must be replaced by {@link #call}. */
    public static boolean replaces(String method) {
        return ServedBroker.METHODS.contains(method);
    }

    /** A broker will be needed soon. Returns at once. */
    public static void prepare() {
        if (Switches.isOn(ENABLED)) {
            ChildBrokers.prepare();
        }
    }

    /**
     * Starts the cluster, if this is the method for that. False for a broker that only Kafka can run, such as one with
     * plugins of the test. Its start then prints a warning.
     */
    public static boolean serves(Object broker, String method) {
        synchronized (broker) {
            if (method.equals(ServedBroker.START) && !RUNNING.containsKey(broker) && !OF_KAFKA.contains(broker)) {
                String obstacle = tryToStart(new SpringBroker(broker));
                if (obstacle != null) {
                    OF_KAFKA.add(broker);
                    warn("Apache Kafka serves Spring's embedded Kafka, not Highwater, " + obstacle);
                }
            }
            return !OF_KAFKA.contains(broker);
        }
    }

    /** Prints a warning that Maven and Gradle show. */
    public static void warn(String text) {
        Notices.print("WARNING: " + text);
    }

    /** Carries out a method of Spring's broker, which has one argument at most. */
    public static @Nullable Object call(Object broker, String method, @Nullable Object argument) {
        SpringBroker spring = new SpringBroker(broker);
        synchronized (broker) {
            ServedBroker served = RUNNING.get(broker);
            if (served == null) {
                return callWithoutCluster(spring, method);
            }
            if (method.equals(ServedBroker.END)) {
                end(spring, served);
                return null;
            }
            return served.call(method, argument);
        }
    }

    private static @Nullable Object callWithoutCluster(SpringBroker spring, String method) {
        if (method.equals(ServedBroker.ADDRESSES) && spring.usesZooKeeper()) {
            return ServedBroker.addressesByPorts(spring);
        }
        if (!method.equals(ServedBroker.END) && !method.equals("getCluster")) {
            throw new IllegalStateException(method + "() needs an embedded broker that has been started");
        }
        return null;
    }

    /** Returns why it does not run. Kafka may accept the settings, or else refuses them with its own message. */
    private static @Nullable String tryToStart(SpringBroker spring) {
        if (!Switches.isOn(ENABLED, spring.settings().getOrDefault(ENABLED, "true"))) {
            return "because its broker properties have " + ENABLED + "=false";
        }
        List<String> plugins = ForeignPlugins.in(spring.settings());
        if (!plugins.isEmpty()) {
            return "whose test kit cannot load " + String.join(", ", plugins);
        }
        try {
            start(spring);
            return null;
        } catch (RuntimeException refusal) {
            if (isOfBusyPort(refusal)) {
                throw refusal;
            }
            return "which has refused to start: "
                    + String.valueOf(refusal.getMessage()).split("\\R\\s+at ", 2)[0];
        }
    }

    /** The child process gives only the text. */
    private static boolean isOfBusyPort(RuntimeException refusal) {
        return String.valueOf(refusal.getMessage()).contains("cannot listen on");
    }

    private static void start(SpringBroker spring) {
        SpringBrokerSettings asked = new SpringBrokerSettings(spring, false);
        try {
            start(spring, asked);
        } catch (RuntimeException refusal) {
            // Only the start itself can tell: a parallel test may take a port at any time.
            SpringBrokerSettings onFreePorts = new SpringBrokerSettings(spring, true);
            if (!isOfBusyPort(refusal) || onFreePorts.plan().equals(asked.plan())) {
                throw refusal;
            }
            start(spring, onFreePorts);
        }
    }

    private static void start(SpringBroker spring, SpringBrokerSettings settings) {
        ServedBroker served = new ServedBroker(spring, ChildBrokers.startAnywhere(settings.plan()));
        RUNNING.put(spring.instance(), served);
        System.getProperties().putAll(systemProperties(spring, served));
        Notices.print("Highwater serves Spring's embedded Kafka at " + served.addresses()
                + (spring.usesZooKeeper() ? ", without ZooKeeper" : "")
                + (settings.unused().isEmpty() ? "" : "; it does not use " + String.join(", ", settings.unused())));
    }

    private static void end(SpringBroker spring, ServedBroker served) {
        RUNNING.remove(spring.instance());
        if (spring.usesZooKeeper()) { // in KRaft mode, Spring leaves them
            systemProperties(spring, served).forEach(System.getProperties()::remove);
        }
        served.close();
    }

    private static Map<String, String> systemProperties(SpringBroker spring, ServedBroker served) {
        Map<String, String> properties = new HashMap<>();
        properties.put(
                Objects.requireNonNullElse(
                        spring.addressProperty(), System.getProperty(BROKERS + ".property", BROKERS)),
                served.addresses());
        if (alwaysSetsBrokers(spring)) {
            properties.put(BROKERS, served.addresses());
        }
        if (spring.usesZooKeeper()) {
            properties.put("spring.embedded.zookeeper.connect", ServedBroker.NO_ZOOKEEPER);
        }
        return properties;
    }

    /** Spring Kafka does that from 3.0.10 on, the version that gave this attribute a default. */
    private static boolean alwaysSetsBrokers(SpringBroker spring) {
        Class<? extends Annotation> annotation = ClassUtils.resolveClassName(
                        SpringBroker.PACKAGE + "context.EmbeddedKafka",
                        spring.springClass().getClassLoader())
                .asSubclass(Annotation.class);
        return !"".equals(AnnotationUtils.getDefaultValue(annotation, "bootstrapServersProperty"));
    }
}
