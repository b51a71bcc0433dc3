package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the launcher makes of the environment of a Kafka installation. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class EnvironmentTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "KAFKA_HEAP_OPTS=-Xmx6g -Xms6g, -Xmx6g, -Xms128m",
        "KAFKA_JVM_PERFORMANCE_OPTS=-XX:+UseG1GC, -XX:+UseG1GC, Serial",
        "KAFKA_OPTS=-Xshare:off, -Xshare:off, class archive",
        "EXTRA_ARGS=-name kafkaServer -javaagent:a.jar, -javaagent:a.jar, kafkaServer",
        "JAVA_TOOL_OPTIONS=-XX:-ExitOnOutOfMemoryError, -Xmx, +ExitOnOutOfMemoryError",
        "JMX_PORT=9999, jmxremote.rmi.port=9999, ignored",
        "KAFKA_JMX_PORT=tcp://127.0.0.1:5556, -Xmx, jmxremote",
        "KAFKA_LOG4J_ROOT_LOGLEVEL=WARN, -Dhighwater.log.level=WARN, ignored",
        "KAFKA_LOG4J_OPTS=-Dlog4j.configuration=x, KAFKA_LOG4J_OPTS is ignored, -Dlog4j"
    })
    void aVariableIsObeyedOrNamed(String variable, String present, String absent) throws Exception {
        assertThat(run("start", variable).endsWith(0)).contains(present).doesNotContain(absent);
    }

    @Test
    void ownJmxOptionsKeepTheLogin() throws Exception {
        assertThat(run("start", "JMX_PORT=9999", "KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.password.file=p")
                        .endsWith(0))
                .contains("port=9999", "password.file=p")
                .doesNotContain("authenticate=false");
    }

    @Test
    void aWrongJmxPortIsRefused() throws Exception {
        assertThat(run("start", "JMX_PORT=yes").endsWith(1)).contains("a port number, not 'yes'");
    }

    @Test
    void onlyTheBrokerGetsAgentsAndPorts() throws Exception {
        String[] variables = {"JMX_PORT=9999", "KAFKA_OPTS=-Dlogin=a -javaagent:a.jar"};

        assertThat(run("start", variables).endsWith(0)).contains("-javaagent:a.jar");

        String training = Script.start(directory, List.of(), "sh", "-c", "cat classes-*.log")
                .endsWith(0);
        assertThat(List.of(training, run("doctor", variables).endsWith(0)))
                .allSatisfy(
                        options -> assertThat(options).contains("-Dlogin=a").doesNotContain("javaagent", "jmxremote"));
    }

    @Test
    void theFolderOfPluginsIsOnTheClassPath() throws Exception {
        Path libs = Files.createDirectory(directory.toRealPath().resolve("libs"));

        assertThat(run("doctor", "CLASSPATH=mine").endsWith(0)).contains(".jar:mine:" + libs + "/*");
    }

    private Script run(String command, String... variables) throws IOException {
        return Installation.in(directory).echo(List.of(variables), "bin/highwater", command);
    }
}
