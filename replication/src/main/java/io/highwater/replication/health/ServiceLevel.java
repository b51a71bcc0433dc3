package io.highwater.replication.health;

/** How far a broker serves the partitions that others may have taken over. Those that only it has are always served. */
public enum ServiceLevel {
    FULL,
    /** It may have been replaced, so some writes wait; see {@link io.highwater.replication.WriteWaits}. */
    HOLDS_ACKNOWLEDGEMENTS,
    /** It is cut off, and appends only writes with {@code acks=0}, whose producer would not send them again. */
    READS_ONLY,
    /** It also tells a consumer that has read all records to look for the leader. */
    REDIRECTS_READERS,
    /** It has nothing else, so it closes the connections of its clients, where that duplicates and loses no record. */
    NONE;

    /** Whether the broker has lost controller and followers. */
    public boolean isCutOff() {
        return compareTo(READS_ONLY) >= 0;
    }
}
