package io.highwater.broker.api.fetch;

import io.highwater.broker.api.fetch.PartitionFetch.Status;
import java.util.Set;

/** Why a fetch is answered after a read of its partitions, or that it waits. Kafka: the cases of {@code DelayedFetch}. */
enum FetchDecision {
    /** It has waited, and waits only once. */
    HAS_WAITED,
    /** Its {@code maxWaitMs} is 0. As in Kafka, it would still wait for tiered storage. */
    WANTS_NO_WAIT,
    /** It has its {@code minBytes}. */
    ENOUGH_BYTES,
    /** A partition has an error that the reader can act on. */
    ERROR,
    /** The follower has to truncate its log. */
    DIVERGING_EPOCH,
    /** The consumer should read from another replica. */
    PREFERRED_REPLICA,
    /** The follower has learned of a partition before this broker, and nothing would wake the fetch for it. */
    UNKNOWN_TO_LEADER,
    /** None of its partitions exists. */
    NOTHING_TO_WAIT_FOR,
    /** It has some records, and its long search for aborted transactions would be repeated after a wait. */
    SEARCH_TIMED_OUT,
    /** It has some records, and a wait would bring no room for more. */
    NO_ROOM,
    /** None of the above: it waits for records, a new role, or the end of its time. */
    WAIT;

    /**
     * What a read of all partitions has found.
     *
     * @param statuses of these partitions
     * @param hasSkipped whether the session has other partitions, which rest
     */
    record Facts(
            boolean hasWaited,
            boolean isFollower,
            int maxWaitMs,
            int minBytes,
            int bytesRead,
            Set<Status> statuses,
            boolean hasSkipped,
            boolean hasSearchTimedOut) {}

    /** The first case that applies. */
    static FetchDecision of(Facts fetch) {
        Set<Status> found = fetch.statuses;
        boolean hasUnknown = found.contains(Status.UNKNOWN);
        if (fetch.hasWaited) {
            return HAS_WAITED;
        } else if (fetch.maxWaitMs <= 0 && !found.contains(Status.AWAITS_STORE)) {
            return WANTS_NO_WAIT;
        } else if (fetch.bytesRead >= fetch.minBytes) {
            return ENOUGH_BYTES;
        } else if (found.contains(Status.FAILED)) {
            return ERROR;
        } else if (found.contains(Status.DIVERGING)) {
            return DIVERGING_EPOCH;
        } else if (found.contains(Status.REDIRECTED)) {
            return PREFERRED_REPLICA;
        } else if (fetch.isFollower && hasUnknown) {
            return UNKNOWN_TO_LEADER;
        } else if (!fetch.hasSkipped && (found.isEmpty() || (hasUnknown && found.size() == 1))) {
            return NOTHING_TO_WAIT_FOR;
        } else if (fetch.hasSearchTimedOut && fetch.bytesRead > 0) {
            return SEARCH_TIMED_OUT;
        } else if (found.contains(Status.NO_ROOM) && fetch.bytesRead > 0) {
            return NO_ROOM;
        }
        return WAIT;
    }
}
