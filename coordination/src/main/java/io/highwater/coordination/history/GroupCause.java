package io.highwater.coordination.history;

/** What makes a group rebalance or holds it back. The names are part of the HTTP API and of the metrics. */
public enum GroupCause {
    MEMBER_JOINED,
    MEMBER_LEFT,
    SESSION_TIMED_OUT,
    POLL_INTERVAL_EXCEEDED,
    REBALANCE_TIMED_OUT,
    SUBSCRIPTION_CHANGED,
    PARTITIONS_ADDED,
    TOPICS_CHANGED,
    MEMBER_REJOINED,
    OTHER,
    REBALANCE_HELD_UP,
    COORDINATOR_MOVED,
    OPEN_TRANSACTION,
    UNACKNOWLEDGED_RECORD,
    RECORDS_DELETED,
    RECORDS_SKIPPED,

    /** Never an event: the member comes back, or its session times out. */
    MEMBER_SILENT,

    /** Never an event, because clients repeat what is refused. */
    MEMBER_REFUSED,

    /** An event that is not counted: the group had no offsets, and has skipped nothing. */
    READING_BEGAN,

    /** An event that is not counted: a tool has reset the offsets. */
    OFFSETS_SET,
    /** An event that is not counted, and the only one that stays when its group goes with it. */
    OFFSETS_EXPIRED;

    /** Whether the metrics count events with this cause. */
    public boolean isCounted() {
        return compareTo(MEMBER_SILENT) < 0;
    }

    /** Whether a rebalance can have this cause. */
    public boolean startsRebalance() {
        return compareTo(OTHER) <= 0;
    }
}
