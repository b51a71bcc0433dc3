package io.highwater.itests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's program that embeds a broker compiles, and runs in a JVM of its own, which must end by itself. */
@Tag("long")
@Tag("gate")
class EmbeddingExampleIT {
    @Test
    void theProgramStoresARecordAndKeepsItForTheNextRun(@TempDir Path directory) throws Exception {
        List<String> programs = ManualPage.of("docs/start/embedding.md").blocks().stream()
                .filter(block -> block.language().equals("java"))
                .map(ManualPage.Block::text)
                .toList();
        assertThat(programs).hasSize(1);
        Path source = Files.writeString(directory.resolve("EmbeddedBroker.java"), programs.get(0));

        assertThat(compileAndRun(source, directory)).contains("Stored at offset 0");
        assertThat(compileAndRun(source, directory)).contains("Stored at offset 1");
    }

    private static String compileAndRun(Path source, Path directory) throws Exception {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path output = directory.resolve("output");
        String classPath = System.getProperty("java.class.path");
        Process program = new ProcessBuilder(java.toString(), "-cp", classPath, source.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean hasEnded = program.waitFor(60, TimeUnit.SECONDS);
            String printed = Files.readString(output, StandardCharsets.ISO_8859_1);
            assertThat(hasEnded).as("%s", printed).isTrue();
            assertThat(program.exitValue()).as("%s", printed).isZero();
            return printed;
        } finally {
            program.destroyForcibly().waitFor();
        }
    }
}
