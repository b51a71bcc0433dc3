package io.highwater.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;

/** Runs short scripts that print little. */
public final class Shell {
    private static final int MAX_MINUTES = 2;

    private Shell() {}

    /** The argument is the script's {@code $0}. If it fails, an {@link IllegalStateException} has its output. */
    public static void run(String script, Object argument) {
        try {
            Process shell = new ProcessBuilder("sh", "-c", script, argument.toString())
                    .redirectErrorStream(true)
                    .start();
            if (awaitExitCode(shell) != 0) {
                throw new IllegalStateException(script + " failed for " + argument + ": "
                        + new String(shell.getInputStream().readAllBytes(), UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also waits in an interrupted thread, which may have to clean up. */
    static int awaitExitCode(Process shell) {
        return shell.onExit().orTimeout(MAX_MINUTES, TimeUnit.MINUTES).join().exitValue();
    }
}
