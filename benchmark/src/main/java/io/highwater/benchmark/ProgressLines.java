package io.highwater.benchmark;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Prints what is going on to standard error, with the time since the start. */
final class ProgressLines {
    private static final long INTERVAL_SECONDS = 5;

    private final long startNanos = System.nanoTime();
    private long printedAtSeconds;

    void print(String text) {
        printedAtSeconds = seconds();
        System.err.printf(Locale.ROOT, "%2d:%02d %s%n", printedAtSeconds / 60, printedAtSeconds % 60, text);
    }

    void printIfDue(String text) {
        if (seconds() - printedAtSeconds >= INTERVAL_SECONDS) {
            print(text);
        }
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }
}
