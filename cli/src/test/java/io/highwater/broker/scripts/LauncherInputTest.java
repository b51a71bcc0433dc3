package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherInputTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "cluster start 1, true",
        "--dir start cluster up, true",
        "--base-port=1 demo, true",
        "lesson start 1, true",
        "why group cluster, false",
        "--set demo doctor, false"
    })
    void theOptionsOfNodesDoNotReachTheCommandThatControlsThem(String line, boolean controls) throws Exception {
        String options = Installation.in(directory)
                .echo(List.of("JAVA_OPTS=-agentlib:jdwp"), (Object[]) ("bin/highwater " + line).split(" ", -1))
                .endsWith(0);

        assertThat(options.contains("-Xmx64m")).isEqualTo(controls);
        assertThat(options.contains("jdwp")).isNotEqualTo(controls);
    }

    @ParameterizedTest
    @CsvSource({
        "start, true",
        "--format -c doctor start, true",
        "--set=a=b testkit, true",
        "image start saved, true",
        "image doctor, false",
        "start --help, false",
        "-c start doctor, false",
        "consume start, false"
    })
    void onlyANodeGetsTheJmxPort(String line, boolean isNode) throws Exception {
        String options = Installation.in(directory)
                .echo(List.of("JMX_PORT=9999", "HIGHWATER_CACHE=none"), (Object[])
                        ("bin/highwater " + line).split(" ", -1))
                .endsWith(0);

        assertThat(options.contains("jmxremote.port=9999")).isEqualTo(isNode);
    }

    @ParameterizedTest
    @CsvSource({
        "start -c file, true",
        "--config=file start, true",
        "start --format --config file, true",
        "start, false",
        "start --set a=b, false",
        "testkit --brokers 3, false",
        "doctor -c file, false"
    })
    void onlyANodeWithASettingsFileGetsTheFullCompiler(String line, boolean isLasting) throws Exception {
        String options = Installation.in(directory)
                .echo(List.of("HIGHWATER_CACHE=none"), (Object[]) ("bin/highwater " + line).split(" ", -1))
                .endsWith(0);

        assertThat(options.contains("Inline")).isNotEqualTo(isLasting);
        assertThat(options.contains("Tier3InvocationThreshold")).isNotEqualTo(isLasting);
    }

    /** The jar has only the name of the class that shows a build to know these commands. */
    @Test
    void nodesStopWithTheLastBuildWhileTheSourcesDoNotCompile() throws Exception {
        Installation clone = Installation.in(directory);
        Files.delete(directory.resolve("built"));
        Script.executable(directory.resolve("console/target/dist/lib/cli-0.10.0.jar"), "");

        Script down = clone.echo(List.of("HIGHWATER_MVN=false"), "bin/highwater", "cluster", "down");

        assertThat(down.endsWith(0)).contains("HighwaterMain");
    }

    @ParameterizedTest
    @CsvSource({"cluster up 100, 1 to 99", "demo --secure, does not take --secure"})
    void aWrongLineWaitsForNoClassArchive(String line, String error) throws Exception {
        List<String> variables = List.of(
                "JAVA_HOME=" + System.getProperty("java.home"), "CLASSPATH=" + System.getProperty("java.class.path"));
        Path home = Installation.in(directory).home();

        Script refused = Script.start(home, variables, (Object[]) ("bin/highwater " + line).split(" ", -1));

        assertThat(refused.endsWith(2)).containsOnlyOnce(error).doesNotContain("class archive");
    }

    @Test
    void aHeapWithoutItsUnitIsRefused() throws Exception {
        Script start = Installation.in(directory).echo(List.of("HIGHWATER_HEAP=2048"), "bin/highwater", "start");

        assertThat(start.endsWith(1)).contains("HIGHWATER_HEAP=2048 is too small");
    }
}
