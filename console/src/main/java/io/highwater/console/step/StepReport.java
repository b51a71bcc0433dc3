package io.highwater.console.step;

import io.highwater.broker.inspection.Sight;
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

    /** Without the partitions that a user may not describe. */
    public StepReport seenBy(Sight sight) {
        List<HeldFetch> shown = held.stream()
                .map(each -> new HeldFetch(
                        each.leader(),
                        each.follower(),
                        each.ageMs(),
                        Sight.only(each.partitions(), from -> sight.ofTopic(from.topic()))))
                .toList();
        return new StepReport(enabled, holding, shown, coverage.seenBy(sight));
    }
}
