package io.highwater.cli.local;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import java.io.IOException;
import java.time.Duration;

/** Waits for something that another process does. */
public final class Polling {
    private static final long PAUSE_MS = 100;

    private Polling() {}

    /** Whether it held within the limit. */
    public static boolean until(Duration limit, Retry.Attempt<Boolean, IOException> check)
            throws IOException, InterruptedException {
        return Retry.every(PAUSE_MS, limit.toMillis(), Clock.SYSTEM).until(check);
    }
}
