package io.highwater.broker.cli.local;

import java.io.IOException;
import java.time.Duration;

/** Waits for something that another process does. */
public final class Polling {
    private static final long PAUSE_MS = 100;

    /** It may throw to end the wait. */
    @FunctionalInterface
    public interface Check {
        boolean holds() throws IOException;
    }

    private Polling() {}

    /** Whether it held within the limit. */
    public static boolean until(Duration limit, Check check) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + limit.toNanos();
        while (!check.holds()) {
            if (System.nanoTime() - deadlineNs > 0) {
                return false;
            }
            Thread.sleep(PAUSE_MS);
        }
        return true;
    }
}
