package io.highwater.testkit.spring;

import io.highwater.testkit.SpringBrokerCalls;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.invoke.MethodHandles;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Loads Spring's broker classes with {@link RedirectedMethods}, or says that Kafka will run. Any thread. */
final class BrokerRedirection {
    private static final String BROKER = "org.springframework.kafka.test.EmbeddedKafkaBroker";
    private static final String KRAFT = "org.springframework.kafka.test.EmbeddedKafkaKraftBroker";
    private static final String ZOOKEEPER = "org.springframework.kafka.test.EmbeddedKafkaZKBroker";
    private static final ClassLoader LOADER = BrokerRedirection.class.getClassLoader();

    private static final List<String> WARNINGS = new ArrayList<>();

    private static boolean isDone;

    private BrokerRedirection() {}

    static synchronized void install() {
        if (isDone) {
            return;
        }
        String enabled = System.getProperty(SpringBrokerCalls.ENABLED, "true");
        if (enabled.equalsIgnoreCase("false")) {
            warn(SpringBrokerCalls.ENABLED + " is false");
        } else if (!enabled.equalsIgnoreCase("true")) {
            throw new IllegalArgumentException(
                    SpringBrokerCalls.ENABLED + " must be true or false, not '" + enabled + "'");
        } else if (find(KRAFT) != null) {
            redirect(KRAFT, BROKER);
            redirect(ZOOKEEPER, BROKER);
        } else {
            redirect(
                    BROKER,
                    BROKER + "$1"); // up to Spring Kafka 3.0, the package has only this class and its inner ones
        }
        isDone = true;
    }

    /** Once tests run: Surefire 2 puts what is printed before that into a file. */
    static synchronized void printWarnings() {
        WARNINGS.forEach(SpringBrokerCalls::warn);
        WARNINGS.clear();
    }

    /** @param neighbour a class of the same package, without which the JVM lets nobody define one there */
    private static void redirect(String name, String neighbour) {
        URL file = find(name);
        if (file == null) {
            return;
        }
        try (InputStream original = file.openStream()) {
            byte[] changed = RedirectedMethods.in(original.readAllBytes());
            try {
                MethodHandles.privateLookupIn(LOADER.loadClass(neighbour), MethodHandles.lookup())
                        .defineClass(changed);
            } catch (NoClassDefFoundError unusable) {
                // The project has excluded what this kind of broker needs. A test that uses it gets the same error.
            } catch (LinkageError alreadyLoaded) {
                redefine(name, changed);
            }
        } catch (IOException | ReflectiveOperationException e) {
            warn(name + " cannot be changed: " + e);
        }
    }

    /** With the agent that Mockito brings. */
    private static void redefine(String name, byte[] changed) {
        try {
            Instrumentation jvm = (Instrumentation) LOADER.loadClass("net.bytebuddy.agent.ByteBuddyAgent")
                    .getMethod("install")
                    .invoke(null);
            jvm.redefineClasses(new ClassDefinition(LOADER.loadClass(name), changed));
            WARNINGS.add(name + " was loaded before Highwater. Brokers that have already started are Apache Kafka's");
        } catch (ReflectiveOperationException
                | UnmodifiableClassException
                | UnsupportedOperationException
                | LinkageError e) {
            warn(name + " was loaded too early. Run the tests on the JUnit Platform (" + e + ")");
        }
    }

    private static @Nullable URL find(String className) {
        return LOADER.getResource(className.replace('.', '/') + ".class");
    }

    private static void warn(String reason) {
        WARNINGS.add("Apache Kafka serves Spring's embedded Kafka, not Highwater: " + reason);
    }
}
