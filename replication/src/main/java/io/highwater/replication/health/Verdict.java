package io.highwater.replication.health;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What {@link BrokerHealth} has decided.
 *
 * @param trouble the present one; a broker stays away for a while after it has ended
 * @param wantsFence whether the whole broker is away
 * @param givenUp the partitions whose replicas are away while the broker stays
 * @param pausesGivenUp whether these must not fetch, which would bring them back into the ISR
 * @param neededBy a partition for which the broker stays in spite of its trouble, as a replica or for its
 *     acknowledged records; null if there is none
 * @param returnAfterMs for how long the trouble must be over before the broker returns
 * @param silentFollowers those that its leaders take out of the ISR, where they can be spared
 * @param service what its clients get
 * @param mayBeFencedEarly whether the controller may do so while the broker runs; see {@link UnreplicatedWrites}
 * @param closesListeners whether all connections are ended and refused, also those of other brokers
 * @param resigns whether its node is to stop being the active controller now
 * @param report for the controller
 */
public record Verdict(
        Trouble trouble,
        boolean wantsFence,
        Set<String> givenUp,
        boolean pausesGivenUp,
        @Nullable String neededBy,
        long returnAfterMs,
        Set<Integer> silentFollowers,
        ServiceLevel service,
        boolean mayBeFencedEarly,
        boolean closesListeners,
        boolean resigns,
        HealthReport report) {

    public static final Verdict WELL = new Verdict(
            Trouble.NONE,
            false,
            Set.of(),
            true,
            null,
            0,
            Set.of(),
            ServiceLevel.FULL,
            false,
            false,
            false,
            HealthReport.NO_TROUBLE);

    /** Whether it has lost controller and followers. */
    public boolean isCutOff() {
        return service.isCutOff();
    }

    /** Whether its clients are to look for another broker. */
    public boolean sendsClientsAway() {
        return service == ServiceLevel.NONE;
    }

    /** Whether anything is given up. */
    public boolean isAway() {
        return wantsFence || !givenUp.isEmpty();
    }
}
