package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** With the rules of Windows, which a JVM chooses once, a log maps none of its files and otherwise does the same. */
@EnabledOnOs(OS.LINUX)
class WindowsRulesTest {
    private static final String MAPPED = "mapped: ";

    @TempDir
    Path directory;

    @Test
    void aLogHasTheSameRecordsAndFilesAndMapsNone() throws Exception {
        List<String> usual = new ArrayList<>(Life.in(Files.createDirectory(directory.resolve("usual"))));
        Path temporary = Files.createDirectory(directory.resolve("tmp"));

        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dhighwater.files.windows=true",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Life.class.getName(),
                        Files.createDirectory(directory.resolve("windows")).toString())
                .redirectError(directory.resolve("errors").toFile())
                .start();
        String printed = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(java.waitFor())
                .as(Files.readString(directory.resolve("errors")))
                .isZero();
        assertThat(usual).contains(MAPPED + true);
        usual.replaceAll(line -> line.equals(MAPPED + true) ? MAPPED + false : line);
        assertThat(printed.lines()).containsExactlyElementsOf(usual);
        assertThat(temporary).isEmptyDirectory();
    }

    /** Appends, rolls, truncates and recovers a log, and lists what readers and the directory show after each step. */
    static final class Life {
        private static final long TIME_MS = 1_700_000_000_000L;

        private final Path directory;
        private final LogFixture fixture;
        private final List<String> seen = new ArrayList<>();

        private Life(Path directory) {
            this.directory = directory;
            fixture = new LogFixture(directory)
                    .with("internal.segment.bytes", 2000)
                    .with("segment.index.bytes", 4096)
                    .with("index.interval.bytes", 100);
        }

        public static void main(String[] folder) throws IOException {
            in(Path.of(folder[0])).forEach(System.out::println);
        }

        static List<String> in(Path directory) throws IOException {
            Life life = new Life(directory);
            PartitionLog log = life.fixture.openClean();
            life.append(log, 70);
            log.truncateTo(30, TIME_MS);
            life.look(log);
            life.append(log, 3);
            log.abandon();
            log = life.fixture.openAfterCrash(0);
            life.append(log, 30);
            log.close();
            log = life.fixture.openClean();
            life.append(log, 3);
            log.close();
            return life.seen;
        }

        private void append(PartitionLog log, int batches) throws IOException {
            for (int i = 0; i < batches; i++) {
                fixture.append(log, 0, TIME_MS + log.logEndOffset(), "record " + seen.size());
                seen.add(LogFixture.readAll(log, log.logEndOffset() - 1).toString());
            }
            look(log);
        }

        private void look(PartitionLog log) throws IOException {
            fixture.runTasks();
            seen.add(LogFixture.readAll(log, 0).toString());
            seen.add(MAPPED + Files.readString(Path.of("/proc/self/maps")).contains(directory.toRealPath() + "/"));
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.sorted().toList()) {
                    if (file.toString().matches(".*\\.(log|index|timeindex)")) {
                        seen.add(file.getFileName() + " " + Arrays.hashCode(Files.readAllBytes(file)));
                    }
                }
            }
        }
    }
}
