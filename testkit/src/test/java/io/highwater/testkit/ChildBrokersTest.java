package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChildBrokersTest {
    /** A test's JVM, which never closes its cluster. */
    static final class Parent {
        private Parent() {}

        public static void main(String[] none) throws IOException {
            System.out.println("child "
                    + ((ChildBrokers) ChildBrokers.startAnywhere(new ClusterPlan()))
                            .child()
                            .pid());
            System.in.readAllBytes();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "authorizer.class.name, com.example.Rights, true",
        "metric.reporters, com.example.Reporter, true",
        "group.consumer.assignors, com.example.Assignor, true",
        "config.providers, env, true",
        "listeners, SASL_PLAINTEXT://:0, true",
        "listener.security.protocol.map, EXTERNAL:ssl, true",
        "listeners, PLAINTEXT://localhost:0, false",
        "group.coordinator.rebalance.protocols, classic, false",
        "auto.create.topics.enable, false, false"
    })
    void pluginsLoginsAndTlsStayWithTheTest(String name, String value, boolean stays) {
        assertThat(new ClusterPlan().topic("classes", 1).config(name, value).needsTheJvmOfTheTest())
                .isEqualTo(stays);
        assertThat(new ClusterPlan().config(1, name, value).needsTheJvmOfTheTest())
                .isEqualTo(stays);
    }

    @Test
    void anyTextPassesAsOneWord() {
        String line = new String(ChildLines.of("create", List.of("", "a b\r\n%+é\1", "")), StandardCharsets.UTF_8);

        assertThat(line.lines().map(ChildLines::words)).containsExactly(List.of("create", "", "a b\r\n%+é\1", ""));
    }

    @Test
    @Tag("long")
    void clustersShareAChildThatOutlivesRefusalsAndIsReplacedIfItDies() throws Exception {
        ChildBrokers first = start(new ClusterPlan().brokers(1, 0).topic("orders", 2));
        assertThatThrownBy(() -> start(new ClusterPlan().config("log.retention.ms", "soon")))
                .hasMessageContainingAll("log.retention.ms", "soon");
        try (ChildBrokers second = start(new ClusterPlan().topic("payments", 1))) {
            assertThat(second.child()).isSameAs(first.child());
            assertThat(topicsOf(second)).containsExactly("payments");
        }
        Thread.currentThread().interrupt();
        first.stop(0);
        assertThat(Thread.interrupted()).isTrue();
        first.start(0);
        assertThat(topicsOf(first)).containsExactly("orders");

        kill(first);

        assertThatThrownBy(() -> first.stop(0)).hasMessageContaining("has ended");
        first.close();
        ChildBrokers third = start(new ClusterPlan());
        assertThat(topicsOf(third)).isEmpty();
        kill(third);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void theChildEndsWithItsParentAndLeavesNoFile(boolean isKilled, @TempDir Path directory) throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("my files"));
        Process parent = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Parent.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader out = parent.inputReader()) {
            String said = out.lines()
                    .filter(line -> line.startsWith("child "))
                    .findFirst()
                    .orElseThrow();
            ProcessHandle child = ProcessHandle.of(Long.parseLong(said.substring("child ".length())))
                    .orElseThrow();
            assertThat(temporary).isNotEmptyDirectory();

            if (isKilled) {
                parent.destroyForcibly();
            } else {
                parent.getOutputStream().close();
            }

            // In a container, nobody may collect its status. It then stays listed, without a command.
            Await.until(() -> child.info().command().isEmpty(), Await.TIMEOUT, () -> "the child has not ended");
            assertThat(temporary).isEmptyDirectory();
        } finally {
            parent.destroyForcibly();
        }
    }

    private static ChildBrokers start(ClusterPlan plan) {
        return (ChildBrokers) ChildBrokers.startAnywhere(plan);
    }

    private static void kill(ChildBrokers brokers) {
        ProcessHandle.of(brokers.child().pid()).orElseThrow().destroyForcibly();
        Await.until(() -> !brokers.child().isAlive(), Await.TIMEOUT, () -> "the child lives");
    }

    private static Set<String> topicsOf(PlainBrokers brokers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.addresses()))) {
            return admin.listTopics().names().get();
        }
    }
}
