package io.highwater.controlplane;

import java.util.concurrent.TimeUnit;

/**
 * The last response to a fetch of metadata.
 *
 * @param nodeId the controller that sent it, which was the active one then
 * @param atNanos {@link System#nanoTime()} when it came
 */
public record LeaderContact(int nodeId, long atNanos) {
    public long ageMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
    }
}
