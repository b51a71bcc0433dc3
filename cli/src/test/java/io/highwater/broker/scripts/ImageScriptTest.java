package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The JVM that the image's entry script starts. */
@EnabledOnOs(OS.LINUX)
class ImageScriptTest {
    @TempDir
    Path directory;

    @Test
    void aNodeGetsItsOptionsAlsoFromArgumentsAndFiles() throws Exception {
        Files.writeString(directory.resolve("options"), "-Dfrom=file\n");

        assertThat(run("configured", "KAFKA_OPTS_FILE=options", "JMX_PORT=9999").lines())
                .contains("-Dfrom=file", "-Dcom.sun.management.jmxremote.port=9999")
                .endsWith("image", "start", "saved");
    }

    @Test
    void noOptionOfTheUserCanWriteBetweenTheSettings() throws Exception {
        assertThat(run("settings", "JAVA_OPTS=-Xlog:gc", "KAFKA_OPTS=-verbose:class")
                        .lines())
                .doesNotContain("-Xlog:gc", "-verbose:class")
                .endsWith("image", "settings");
    }

    private String run(String action, String first, String second) throws Exception {
        return Installation.in(directory)
                .echo(List.of(), "packaging/image/run", action, first, second)
                .endsWith(0);
    }
}
