package io.highwater.broker.cluster.balance.plan;

import org.jspecify.annotations.Nullable;

/**
 * One broker: a registered one, or an id that only partitions still name.
 *
 * @param downMs for how long it has not been able to lead; 0 unless it is {@link Health#DOWN}
 * @param cordoned whether the controller refuses reassignments that name it: it is cordoned, or not registered
 * @param roomBytes what its disks can take before they reach the limit
 * @param leastRoomBytes the same for its fullest disk, where it may put a new replica
 */
public record BrokerFacts(
        int id,
        @Nullable String rack,
        Health health,
        long downMs,
        boolean cordoned,
        long roomBytes,
        long leastRoomBytes) {
    /** Whether a broker works. */
    public enum Health {
        UP,
        /** It is not fenced, but has not told the size of its logs. */
        SILENT,
        /** It is not fenced, but says that it cannot do its job. */
        UNWELL,
        /** Fenced, shutting down, or not registered. */
        DOWN
    }

    boolean isUp() {
        return health == Health.UP;
    }

    boolean isDownFor(long ms) {
        return health == Health.DOWN && downMs >= ms;
    }

    /** Why it is not up, as a clause. */
    String trouble() {
        return "broker " + id
                + switch (health) {
                    case SILENT -> " does not describe its log directories";
                    case UNWELL -> " says that it is not well";
                    case UP, DOWN -> " is down";
                };
    }
}
