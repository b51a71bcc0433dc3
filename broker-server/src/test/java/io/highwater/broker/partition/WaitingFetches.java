package io.highwater.broker.partition;

/** Shows the tests of other packages what a partition holds. */
public final class WaitingFetches {
    private WaitingFetches() {}

    /** With those that rest. */
    public static int at(Partition partition) {
        return partition.delayedFetches().size();
    }
}
