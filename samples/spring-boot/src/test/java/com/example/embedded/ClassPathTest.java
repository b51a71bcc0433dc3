package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Who serves, with other class paths than this project's. */
@ExtendWith(OutputCaptureExtension.class)
class ClassPathTest {
    private static final String BROKER = EmbeddedKafkaKraftBroker.class.getName();

    @ParameterizedTest
    @ValueSource(strings = {"highwater-spring-kafka-test", "spring-kafka-test"})
    void highwaterServesInAnyOrder(String first) throws Exception {
        try (URLClassLoader loader = withoutAgent(first)) {
            createListeners(loader);

            assertRedirected(loader);
        }
    }

    @Test
    void aClassThatIsLoadedTooEarlyIsChangedByMockitosAgent(CapturedOutput output) throws Exception {
        try (URLClassLoader loader = loader(classPath(""))) {
            loader.loadClass(BROKER);

            createListeners(loader);

            assertRedirected(loader);
            assertThat(output.getErr()).contains("Brokers that have already started are Apache Kafka's");
        }
    }

    @Test
    void withoutThatAgentAWarningSaysThatKafkaServes(CapturedOutput output) throws Exception {
        try (URLClassLoader loader = withoutAgent("")) {
            loader.loadClass(BROKER);

            createListeners(loader);

            assertThat(output.getErr()).contains("WARNING: Apache Kafka serves", "loaded too early");
        }
    }

    /** As JUnit does before its tests, of which there are none here. */
    private static void createListeners(ClassLoader loader) throws ReflectiveOperationException {
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            ((Runnable) loader.loadClass(EmptyRun.class.getName()).getConstructor().newInstance()).run();
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    public static class EmptyRun implements Runnable {
        @Override
        public void run() {
            LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().build());
        }
    }

    private static void assertRedirected(ClassLoader loader) throws ReflectiveOperationException {
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader); // for Spring's logging
        try {
            Object broker = loader.loadClass(BROKER).getConstructors()[0].newInstance(1, 1, null);
            assertThatThrownBy(() ->
                            broker.getClass().getMethod("getBrokersAsString").invoke(broker))
                    .hasStackTraceContaining("at io.highwater.");
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    private static URLClassLoader withoutAgent(String first) throws IOException {
        List<URL> path = classPath(first);
        path.removeIf(jar -> jar.getPath().contains("byte-buddy-agent"));
        return loader(path);
    }

    private static List<URL> classPath(String first) throws IOException {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            File file = new File(entry);
            path.add(
                    file.getName().startsWith(first + "-") ? 0 : path.size(),
                    file.toURI().toURL());
        }
        return path;
    }

    private static URLClassLoader loader(List<URL> path) {
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }
}
