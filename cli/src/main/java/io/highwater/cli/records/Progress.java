package io.highwater.cli.records;

import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

/** One line on a terminal that counts records. It appears after a second, and is erased at the end. */
final class Progress implements AutoCloseable {
    static final long INTERVAL_MS = 1_000;

    private final PrintStream err;
    private final boolean isShown;
    private long shownNanos = Clock.SYSTEM.nanos();
    private int width;

    Progress(PrintStream err, boolean isShown) {
        this.err = err;
        this.isShown = isShown;
    }

    void show(long records, long bytes) {
        if (isShown && Clock.SYSTEM.nanos() - shownNanos >= TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS)) {
            shownNanos = Clock.SYSTEM.nanos();
            replace(records + " records, " + Phrases.size(bytes));
        }
    }

    @Override
    public void close() {
        if (width > 0) {
            replace("");
        }
    }

    private void replace(String text) {
        err.print(text + " ".repeat(Math.max(0, width - text.length())) + "\r");
        err.flush();
        width = text.length();
    }
}
