package io.highwater.itests.lifecycle;

/**
 * Records that are sent together.
 *
 * @param producer the kind of producer
 * @param expired whether their timestamps are so old that {@code retention.ms} deletes them
 * @param keys how many keys the records share with those of other batches; 0 gives each record a key of its own
 */
record Batch(int records, int valueBytes, Producer producer, boolean expired, int keys) {
    /** As {@code valueBytes}: the records have no value. */
    static final int TOMBSTONE = -1;

    Batch(int records, int valueBytes, Producer producer, boolean expired) {
        this(records, valueBytes, producer, expired, 0);
    }

    enum Producer {
        IDEMPOTENT,
        /** With acks=all, without idempotence: retries may be stored twice. */
        PLAIN,
        /** With acks=1: acknowledged records may be lost with the leader. */
        LEADER_ONLY
    }
}
