package io.highwater.broker.recopy;

/** What has become of a request to copy a log anew. */
public enum RecopyOutcome {
    /** The replica is stopped. It continues with its old log if it cannot hand over after all. */
    STARTED,
    /** Refused: its log may be the last good one. */
    NO_OTHER_IN_SYNC,
    /** Refused: the disk cannot hold the old log and the new one. */
    NO_ROOM,
    /** Refused: the replica was stopped, moved or deleted. */
    NOT_HERE
}
