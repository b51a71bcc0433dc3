package io.highwater.broker.api.share;

/** What all share sessions of a broker have a limited amount of. */
enum SessionRoom {
    SESSIONS,

    /** Partitions that exist and that the member may read. */
    PARTITIONS,

    /**
     * Unknown and forbidden partitions, and long group ids. A session keeps such a partition, because its client names
     * it only once, and the topic or the right may still come.
     */
    UNREADABLE
}
