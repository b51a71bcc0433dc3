package io.highwater.broker.partition;

/** A reader's fetches of one partition that has nothing new for it. They go on, but do not read the partition. */
public interface RestingFetch {
    /** The monotonic time of the last one. Called under the partition's lock. */
    long lastFetchMs();

    /** The fetches must read the partition again. Any thread, without locks; must be quick. */
    void wake();

    /** Runs one quick task when the rest is over, or at once if it is. The session's lock is held meanwhile. */
    void whenEnded(Runnable task);
}
