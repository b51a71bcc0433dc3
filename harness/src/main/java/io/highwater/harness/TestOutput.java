package io.highwater.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Sends what a test class prints to a file, and shows only the part of a test that fails: most tests cause errors on
 * purpose. JUnit finds it as a service. It acts only if the property {@code highwater.test.quiet} is true.
 */
public final class TestOutput implements TestExecutionListener {
    static final int MAX_SHOWN_BYTES = 128 << 10;

    private final @Nullable Path folder;

    /** Where the output of each running test or class begins in the file. */
    private final Map<TestIdentifier, Long> starts = new HashMap<>();

    private @Nullable Redirection redirection;

    private record Redirection(TestIdentifier owner, Path file, PrintStream stream, PrintStream out, PrintStream err) {}

    public TestOutput() {
        this(Boolean.getBoolean("highwater.test.quiet") ? Path.of("target", "test-output") : null);
    }

    TestOutput(@Nullable Path folder) {
        this.folder = folder;
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        try {
            if (folder != null && redirection == null && test.getSource().orElse(null) instanceof ClassSource source) {
                redirection = redirect(test, Files.createDirectories(folder).resolve(source.getClassName() + ".log"));
            }
            if (redirection != null) {
                starts.put(test, Files.size(redirection.file()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long start = starts.remove(test);
        Redirection current = redirection;
        if (start == null || current == null) {
            return;
        }
        if (test.equals(current.owner())) {
            System.setOut(current.out());
            System.setErr(current.err());
            current.stream().close();
            redirection = null;
        }
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            current.out()
                    .println("The output of " + test.getDisplayName() + ", from "
                            + current.file().toAbsolutePath());
            current.out().println(end(current.file(), start));
        }
    }

    private static Redirection redirect(TestIdentifier owner, Path file) throws IOException {
        PrintStream stream = new PrintStream(Files.newOutputStream(file), true, UTF_8);
        Redirection redirection = new Redirection(owner, file, stream, System.out, System.err);
        System.setOut(stream);
        System.setErr(stream);
        return redirection;
    }

    private static String end(Path file, long start) {
        try (InputStream in = Files.newInputStream(file)) {
            long from = Math.max(start, Files.size(file) - MAX_SHOWN_BYTES);
            in.skipNBytes(from);
            return (from > start ? "[" + (from - start) + " bytes are left out]\n" : "")
                    + new String(in.readNBytes(MAX_SHOWN_BYTES), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
