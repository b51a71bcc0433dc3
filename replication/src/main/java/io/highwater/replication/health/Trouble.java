package io.highwater.replication.health;

/** Why a broker should give up work. Of several, the first counts. */
public enum Trouble {
    DISK_HANGS,
    DISK_CRAWLS,
    DISK_FULL,
    /** It leads partitions whose followers do not reach it. */
    UNREACHED,
    NONE;

    public boolean isStalledDisk() {
        return this == DISK_HANGS || this == DISK_CRAWLS;
    }
}
