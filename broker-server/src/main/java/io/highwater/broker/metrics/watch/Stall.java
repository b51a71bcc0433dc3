package io.highwater.broker.metrics.watch;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An event loop or the lock of a partition was blocked, so that clients had to wait.
 *
 * @param kind what was blocked
 * @param thread the name of the thread
 * @param busyMs how long the thread had worked or waited when this was found, without waiting for a processor. It may
 *     have continued afterwards
 * @param stack the stack trace at that time
 */
public record Stall(Kind kind, String thread, long busyMs, List<StackTraceElement> stack) {
    /** What was blocked. */
    public enum Kind {
        /** An event loop worked too long on one task. */
        EVENT_LOOP("was busy with one thing"),
        /** A partition's lock was held too long. */
        LOCK("held a partition's lock");

        private final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    @Override
    public String toString() {
        return thread + " " + kind.description + " for " + busyMs + " ms"
                + stack.stream().map(frame -> "\n\tat " + frame).collect(Collectors.joining());
    }
}
