package io.highwater.cli.prepare;

/**
 * Decides whether a broker waits for others before it creates topics. Never if that would keep it out of a cluster of
 * several brokers that is in use.
 *
 * @param isNew whether the cluster has no topics of users, and never had one of the file
 * @param isOnlyVoter whether this node is the only controller
 * @param voters how many static controllers there are, if they are likely to be brokers too
 */
record BrokerWait(boolean isNew, boolean isOnlyVoter, int voters) {
    /** Brokers that start together should all get partitions, also of topics with one replica. */
    static final long MAX_SPREAD_WAIT_MS = 10_000;

    /** After this, the only controller, or a broker that is in use, believes that it is the only broker. */
    static final long MAX_ALONE_MS = 60_000;

    /** Whether the start fails without its topics. Otherwise a later start creates them. */
    boolean mustFinish(int registered) {
        return isNew || registered <= 1;
    }

    /** How many active brokers to wait for, if the largest replication factor is this. */
    int wanted(int factor, int registered, long waitedMs) {
        if (factor == 0
                || !mustFinish(registered)
                || ((isOnlyVoter || !isNew) && registered <= 1 && waitedMs >= MAX_ALONE_MS)) {
            return 0;
        }
        return isNew && waitedMs < MAX_SPREAD_WAIT_MS ? Math.max(factor, Math.max(registered, voters)) : factor;
    }
}
