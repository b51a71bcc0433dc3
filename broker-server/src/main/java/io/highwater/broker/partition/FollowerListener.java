package io.highwater.broker.partition;

/** Gets what a follower learns about its own log. Called without the partition's lock, on any thread; must return quickly. */
public interface FollowerListener {
    /** Does nothing. */
    FollowerListener NONE = new FollowerListener() {};

    /** The log has reached the leader's high watermark. Called again after each other event, and in each leader epoch. */
    default void onCaughtUp() {}

    /** The log is about to begin again below its end. */
    default void onLogRestarted() {}

    /** The leader has compacted records from this offset on, and may have removed tombstones that this log lacks. */
    default void onAwayTooLong(long fetchOffset) {}
}
