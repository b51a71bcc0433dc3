package io.highwater.broker.limits;

/**
 * What a broker keeps, and an estimate of the heap for it. The costs are measured and rounded up; that of a group
 * includes the copy that a scrape of the metrics makes. The coordinators estimate the contents of groups and
 * transactions themselves.
 *
 * @param partitions of the whole cluster; all others are of this broker
 * @param producers counted once for each replica that knows them
 */
public record StateCounts(
        long partitions, long replicas, long segments, long producers, long groups, long transactionalIds) {
    public static final StateCounts NONE = new StateCounts(0, 0, 0, 0, 0, 0);

    private static final long PARTITION_BYTES = 1_000;
    private static final long REPLICA_BYTES = 6_000;
    private static final long SEGMENT_BYTES = 1_200;
    private static final long PRODUCER_BYTES = 300;
    private static final long GROUP_BYTES = 1_500;
    private static final long TRANSACTIONAL_ID_BYTES = 500;

    /** The controller has not placed it yet, so it may get a replica here. */
    static final long NEW_PARTITION_BYTES = PARTITION_BYTES + REPLICA_BYTES + SEGMENT_BYTES;

    long segmentBytes() {
        return segments * SEGMENT_BYTES;
    }

    /** How many segments each replica can have, if all have as many and together need these bytes. */
    long segmentsOfEach(long bytes) {
        return bytes / SEGMENT_BYTES / Math.max(1, replicas);
    }

    /** The estimate for one kind. */
    public long bytes(StateKind kind) {
        return switch (kind) {
            case PARTITIONS -> partitions * PARTITION_BYTES + replicas * REPLICA_BYTES + segments * SEGMENT_BYTES;
            case GROUPS -> groups * GROUP_BYTES;
            case PRODUCERS -> producers * PRODUCER_BYTES;
            case TRANSACTIONAL_IDS -> transactionalIds * TRANSACTIONAL_ID_BYTES;
        };
    }
}
