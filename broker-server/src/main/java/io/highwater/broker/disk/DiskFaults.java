package io.highwater.broker.disk;

/** Lets a test hang or slow down a broker's disks. Both methods may wait. Any thread. */
public interface DiskFaults {
    DiskFaults NONE = new DiskFaults() {};

    /** Before records are appended, under their partition's lock. */
    default void beforeWrite() {}

    /** Before a probe, a sync, a flush or a write-back. */
    default void beforeSync() {}
}
