package io.highwater.broker.partition;

/**
 * A consumer that has all records of a partition, and whose fetches skip it until there are more. Unlike {@link
 * RestingFollowers}, it takes no lock of the partition. Any thread. Hot.
 */
public final class RestingConsumer extends DelayedFetches.Watcher {
    private final Partition partition;
    private final RoleView role;
    private final long offset;
    private final long logStartOffset;
    private final Isolation isolation;
    private final RestingFetch fetch;

    private RestingConsumer(
            Partition partition, RoleView role, FetchOutcome told, Isolation isolation, RestingFetch fetch) {
        this.partition = partition;
        this.role = role;
        this.offset = told.highWatermark();
        this.logStartOffset = told.logStartOffset();
        this.isolation = isolation;
        this.fetch = fetch;
    }

    /**
     * Returns false if the partition has news already.
     *
     * @param role of the partition before the read
     * @param told the result of a read at the high watermark
     */
    public static boolean rest(
            Partition partition, RoleView role, FetchOutcome told, Isolation isolation, RestingFetch fetch) {
        RestingConsumer resting = new RestingConsumer(partition, role, told, isolation, fetch);
        DelayedFetches watchers = partition.delayedFetches();
        watchers.add(resting);
        fetch.whenEnded(() -> watchers.remove(resting));
        return !resting.hasNews();
    }

    @Override
    void check() {
        if (hasNews()) {
            wake();
        }
    }

    @Override
    void wake() {
        fetch.wake();
    }

    private boolean hasNews() {
        return partition.role().differsInLeader(role)
                || partition.logStartOffset() != logStartOffset
                || partition.reads().availableBytes(offset, isolation, 1, null, false) > 0;
    }
}
