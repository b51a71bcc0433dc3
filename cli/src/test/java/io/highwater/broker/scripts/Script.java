package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A running program, with no other environment than the given one, and its output in a file. It does not inherit the
 * signals that this JVM ignores, such as SIGHUP under {@code nohup}: a shell could not trap them.
 */
record Script(Process process, Path log) implements AutoCloseable {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** The {@code env} of GNU can do that since 8.31. */
    private static final boolean CAN_RESET_SIGNALS = succeeds("env", "--default-signal", "true");

    /** Variables have the form {@code NAME=VALUE}; later ones win. */
    static Script start(Path directory, List<String> variables, Object... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("env", "-i"));
        if (CAN_RESET_SIGNALS) {
            words.add("--default-signal");
        }
        words.add("PATH=" + System.getenv("PATH") + ":/usr/sbin");
        words.add("JAVA_HOME=" + System.getProperty("java.home"));
        words.addAll(variables);
        Stream.of(command).map(String::valueOf).forEach(words::add);
        Path log = Files.createTempFile(directory, "output", ".log");
        Process process = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        process.getOutputStream().close();
        return new Script(process, log);
    }

    /** Whether a program that is started here gets this signal, such as {@code HUP}. */
    static boolean gets(String signal) {
        return CAN_RESET_SIGNALS || !succeeds("sh", "-c", "kill -" + signal + " $$");
    }

    private static boolean succeeds(String... command) {
        try {
            ProcessBuilder quiet = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            return quiet.start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path executable(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(".").normalize());
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Waits for the end, and returns the output. */
    String endsWith(int status) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).as(output()).isTrue();
            assertThat(process.exitValue()).as(output()).isEqualTo(status);
            return output();
        } finally {
            close();
        }
    }

    void awaitOutput(String text) throws IOException {
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive() || output().contains(text));
        assertThat(output()).contains(text);
    }

    String output() throws IOException {
        return Files.readString(log, StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
