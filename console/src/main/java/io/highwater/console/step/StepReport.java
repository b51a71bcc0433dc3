package io.highwater.console.step;

import io.highwater.console.view.Coverage;
import java.util.List;

/**
 * Step mode in the cluster.
 *
 * @param enabled whether the broker that answers has step mode
 * @param holding which followers' fetches are held, and at which leader
 * @param held all fetches that wait, by leader and then the oldest first
 */
public record StepReport(boolean enabled, List<Hold> holding, List<HeldFetch> held, Coverage coverage) {
    /**
     * Fetches are held.
     *
     * @param leader the broker that holds them
     * @param follower the broker that sends them
     */
    public record Hold(int leader, int follower) {}
}
