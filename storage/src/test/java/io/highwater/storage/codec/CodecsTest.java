package io.highwater.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A JVM loads a native library once, so each test starts its own. */
class CodecsTest {
    @TempDir
    Path directory;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows deletes no loaded library")
    void withoutATemporaryDirectoryAnotherFolderIsUsedAndLeftEmpty() throws Exception {
        Path own = Files.createDirectory(directory.resolve("own"));

        assertThat(start(own)).contains("failures: []", "in the end: 0", "property: null");
        assertThat(own).isEmptyDirectory();
    }

    @Test
    void withoutAnyFolderTheStartKnowsWhichCodecsFailAndWhy() throws Exception {
        assertThat(start(directory.resolve("file/own")))
                .contains("cannot load the codec zstd: java.", "java.io.tmpdir")
                .doesNotContain("codec snappy", "codec lz4", "codec gzip");
    }

    private String start(Path own) throws Exception {
        Path none = Files.createFile(directory.resolve("file")).resolve("none");
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1"));
        List.of("java.io.tmpdir", "user.home", "user.dir").forEach(name -> command.add("-D" + name + "=" + none));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Start.class.getName(), own.toString()));
        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(java.waitFor()).as(printed).isZero();
        return printed;
    }

    /** Ends like a killed process, without deleting files at its exit. */
    static final class Start {
        private Start() {}

        public static void main(String[] folder) {
            Codecs.loadIfInDoubt(List.of(Path.of(folder[0])));
            System.out.println("failures: " + Codecs.failures());
            Codecs.loadAll(List.of());
            System.out.println("in the end: " + Codecs.failures().size());
            System.out.println("property: " + System.getProperty("org.xerial.snappy.tempdir"));
            Runtime.getRuntime().halt(0);
        }
    }
}
