package io.highwater.cli.local;

import io.highwater.scheduling.Threads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The node's side of a stop without a signal: it ends when a file appears. */
public final class StopFile {
    static final String VARIABLE = "HIGHWATER_STOP_FILE";

    private static final Duration PAUSE = Duration.ofMillis(100);

    private StopFile() {}

    /** Does nothing unless {@code highwater cluster} has named a file. Calls {@code stop} on a thread of its own. */
    public static void watch(Runnable stop) {
        String file = System.getenv(VARIABLE);
        if (file == null || file.isEmpty()) {
            return;
        }
        Runnable watch = () -> {
            while (!Files.exists(Path.of(file))) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            stop.run();
        };
        Threads.start("highwater-stop-file", watch);
    }
}
