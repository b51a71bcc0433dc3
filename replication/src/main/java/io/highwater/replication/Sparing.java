package io.highwater.replication;

/** The one rule for whether a partition can do without a replica: writes with {@code acks=all} must go on. */
public final class Sparing {
    private Sparing() {}

    /** How many in-sync replicas such writes need. */
    public static int required(int minInSync, int replicas) {
        return Math.max(1, Math.min(minInSync, replicas));
    }

    /** Whether so many are enough: the in-sync replicas that stay, and whose brokers can be counted on. */
    public static boolean allows(long remaining, int minInSync, int replicas) {
        return remaining >= required(minInSync, replicas);
    }

    /** The same if a broken link is the reason. One broker alone cannot tell which end is at fault, so two must stay. */
    public static boolean allowsForLink(long remaining, int minInSync, int replicas) {
        return remaining >= 2 && allows(remaining, minInSync, replicas);
    }
}
