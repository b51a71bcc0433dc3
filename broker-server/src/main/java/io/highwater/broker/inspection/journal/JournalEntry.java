package io.highwater.broker.inspection.journal;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * An event of a replica, or of the node.
 *
 * @param number its position in the sequence of all events of this process, from 0
 * @param wallMs the time, in milliseconds since 1970
 * @param kind what happened
 * @param partition the partition of the replica
 * @param leaderEpoch the leader epoch, -1 if there is none
 * @param text a sentence with cause and numbers
 * @param removed brokers that are removed from the ISR, or will be
 * @param added brokers that are added to the ISR, or will be
 * @param endsMove whether this is the planned end of a reassignment, whatever its kind
 * @param routine whether a cut of the log is an ordinary step after a change of leader, or of a new replica
 */
public record JournalEntry(
        long number,
        long wallMs,
        Kind kind,
        TopicPartition partition,
        int leaderEpoch,
        String text,
        List<Integer> removed,
        List<Integer> added,
        boolean endsMove,
        boolean routine) {

    /** What can happen to a replica, or to the node. */
    public enum Kind {
        /** It became leader. */
        LEADING,
        /** It became a follower. */
        FOLLOWING,
        /** As leader, it asks the controller to remove a replica from the ISR. */
        ISR_SHRINKING,
        /** As leader, it asks the controller to add a replica to the ISR. */
        ISR_EXPANDING,
        /** The controller has accepted a new ISR. */
        ISR_UPDATED,
        /** The controller has refused a new ISR. */
        ISR_REFUSED,
        /** The partition has lost its leader, and the controller has found no other. */
        OFFLINE,
        /** As follower, it removed records that its leader does not have. */
        TRUNCATED,
        /** As follower, it deleted its whole log, because it does not overlap with the leader's. */
        RESTARTED,
        /** It used, or refused, an old leader epoch. */
        FENCED,
        /** As leader, it has an open transaction whose producer has written nothing for too long. */
        LATE_TRANSACTION,
        /** Its disk cannot store records. */
        STORAGE_FAILED,
        /** Some of its records, or an index, are damaged. */
        DAMAGE_FOUND,
        /** A damaged segment was written anew. */
        REPAIRED,
        /** Its damage cannot be repaired now, or only with a loss. */
        UNREPAIRED,
        /** It was removed from this broker. */
        REMOVED,
        /** Copies to the remote store, or reads or deletions there, have begun to fail. */
        TIERING_FAILED,
        /** They work again. */
        TIERING_RESUMED,
        /** The disk of a log directory of the node hangs or crawls. */
        DISK_STALLED,
        /** That disk works again. */
        DISK_RECOVERED,
        /** The node has another condition. */
        CONDITION_RAISED,
        /** That has ended. */
        CONDITION_CLEARED
    }
}
