package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LauncherInputTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0", "09092", "65514", "18446744073709560708"})
    void aWrongBasePortIsRefusedBeforeItIsStored(String port) throws Exception {
        Installation installation = Installation.in(directory);
        Files.copy(Path.of("../bin/cluster.bash"), directory.resolve("bin/cluster.bash"));

        Script up = installation.echo(List.of(), "bin/highwater", "cluster", "up", "3", "--base-port", port);

        assertThat(up.endsWith(1)).contains("--base-port is 1 to 65513");
        assertThat(directory.resolve("highwater-cluster")).doesNotExist();
    }

    @Test
    void aHeapWithoutItsUnitIsRefused() throws Exception {
        Script start = Installation.in(directory).echo(List.of("HIGHWATER_HEAP=2048"), "bin/highwater", "start");

        assertThat(start.endsWith(1)).contains("HIGHWATER_HEAP=2048 is too small");
    }
}
