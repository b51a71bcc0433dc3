package io.highwater.controlplane;

import io.highwater.scheduling.Clock;

/**
 * The last response to a fetch of metadata.
 *
 * @param nodeId the controller that sent it, which was the active one then
 * @param atNanos {@link System#nanoTime()} when it came
 * @param hasEnded whether the connection ended soon after, as at the end of a process, and not by a timeout
 */
public record LeaderContact(int nodeId, long atNanos, boolean hasEnded) {
    public long ageMs() {
        return Clock.SYSTEM.msSince(atNanos);
    }
}
