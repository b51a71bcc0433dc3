package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

        assertThat(up.endsWith(2)).contains("--base-port is 1 to 65513");
        assertThat(directory.resolve("highwater-cluster")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "cluster status --dir here | 0 | /here",
                "cluster --dir here status | 0 | /here",
                "cluster --dir=here status | 0 | /here",
                "--dir here cluster status | 0 | /here",
                "--dir cluster cluster status | 0 | /cluster",
                "cluster | 0 | highwater cluster up [N]",
                "cluster up --nonsense --help | 0 | highwater cluster up [N]",
                "cluster down 2 | 0 | '2' is ignored: cluster down is for all nodes",
                "cluster up --ports 1 | 2 | unknown option --ports",
                "cluster up --secure=no | 2 | --secure takes no value",
                "cluster up --dir | 2 | --dir needs a value (see highwater cluster --help)",
                "cluster --set=a up | 2 | --set takes NAME=VALUE, not 'a'",
                "cluster down --secure | 2 | it is for cluster up",
                "cluster --secure | 2 | a command is missing",
                "cluster stop 1 2 | 2 | one argument at most",
                "cluster upp | 2 | there is no command cluster upp"
            })
    void clusterReadsItsLineAsTheOtherCommandsDo(String line, int exitCode, String printed) throws Exception {
        Installation installation = Installation.in(directory);
        Files.copy(Path.of("../bin/cluster.bash"), directory.resolve("bin/cluster.bash"));

        Script run = installation.echo(List.of(), (Object[]) ("bin/highwater " + line).split(" ", -1));

        assertThat(run.endsWith(exitCode)).contains(printed);
    }

    @Test
    void theLessonKeepsOtherFilesAndSaysHowToGoOn() throws Exception {
        Installation installation = Installation.in(directory);
        for (String script : List.of("bin/cluster.bash", "bin/lesson.bash")) {
            Files.copy(Path.of("..", script), directory.resolve(script));
        }
        Path lesson = Files.createDirectory(directory.resolve("highwater-lesson"));
        Files.writeString(lesson.resolve("cluster"), "lesson=yes\n");
        Path notes = Files.writeString(lesson.resolve("notes"), "mine");

        assertThat(installation
                        .echo(List.of(), "bin/highwater", "lesson", "stop 2")
                        .endsWith(2))
                .contains("there is no command");
        assertThat(installation
                        .echo(List.of(), "bin/highwater", "lesson", "start", "1")
                        .endsWith(1))
                .contains("controller has ended", "lesson down");
        assertThat(installation
                        .echo(List.of(), "bin/highwater", "lesson", "down")
                        .endsWith(0))
                .contains("stays, because");
        assertThat(installation.echo(List.of(), "bin/highwater", "lesson", "up").endsWith(1))
                .contains("move it away");
        assertThat(notes).hasContent("mine");
    }

    @Test
    void aHeapWithoutItsUnitIsRefused() throws Exception {
        Script start = Installation.in(directory).echo(List.of("HIGHWATER_HEAP=2048"), "bin/highwater", "start");

        assertThat(start.endsWith(1)).contains("HIGHWATER_HEAP=2048 is too small");
    }
}
