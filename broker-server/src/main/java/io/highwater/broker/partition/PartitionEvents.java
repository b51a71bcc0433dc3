package io.highwater.broker.partition;

import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.ReplicaSettings;
import io.highwater.storage.producer.OpenTransaction;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The events of partitions, with causes and numbers, for the log, the metrics and the live view. Called without the
 * partition's lock, on any thread. Must return quickly.
 */
public interface PartitionEvents {
    /** This replica leads from now on. */
    default void onLeading(TopicPartition partition, int leaderEpoch, long logEndOffset, long highWatermark) {}

    /** This replica follows from now on; {@code leaderId} is -1 if the partition has no leader. */
    default void onFollowing(TopicPartition partition, int leaderId, int leaderEpoch, long logEndOffset) {}

    /** This leader, to which {@code settings} apply, proposes other in-sync replicas. */
    default void onProposed(TopicPartition partition, InSyncReplicasProposal proposal, ReplicaSettings settings) {}

    /** The controller has accepted or refused a proposal. */
    default void onAnswered(
            TopicPartition partition,
            InSyncReplicasProposal proposal,
            InSyncReplicasAnswer answer,
            ReplicaSettings settings) {}

    /**
     * This follower has truncated its log, which ended at {@code from}, or deleted all of it and starts at another
     * offset.
     *
     * @param cause the reason, from the leader's response
     */
    default void onCut(TopicPartition partition, int leaderId, FollowerAction step, long from, String cause) {}

    /** This follower removes committed records. They are kept in {@code folder}, which is null if there was no room. */
    default void onCommittedCut(TopicPartition partition, String what, @Nullable Path folder) {}

    /** This replica has put its log aside, and copies that of the leader. */
    default void onCopyingAnew(TopicPartition partition, String cause) {}

    /** The leader refuses {@code leaderEpoch} as too old. This follower waits for new metadata. */
    default void onFenced(TopicPartition partition, int leaderId, int leaderEpoch) {}

    /** The leader's records could not be appended. They will be fetched again. */
    default void onFetchUnusable(
            TopicPartition partition, int leaderId, long fetchOffset, Errors error, String message) {}

    /**
     * A transaction holds back the last stable offset of this leader, and its producer has written nothing for longer
     * than a transaction may take.
     */
    default void onLateTransaction(TopicPartition partition, int leaderEpoch, OpenTransaction transaction) {}

    /**
     * A log cannot be opened, read or written. {@code offline} says whether the replica goes offline; if not, only a
     * request has failed, for example because the disk is full.
     */
    default void onStorageFailure(TopicPartition partition, Throwable cause, boolean offline) {}

    /** A damaged segment was written anew. */
    default void onRepaired(TopicPartition partition, String text) {}

    /** Damage cannot be repaired now; {@code lost} if no replica has the records. */
    default void onUnrepaired(TopicPartition partition, String text, boolean lost) {}

    /** This replica was removed from this broker. */
    default void onRemoved(TopicPartition partition) {}
}
