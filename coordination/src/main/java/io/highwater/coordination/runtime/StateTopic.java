package io.highwater.coordination.runtime;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/**
 * The internal topic that holds the state of one kind of coordinator, as far as this broker leads its partitions.
 * Implemented by the broker; called from the coordinator's threads, several partitions at once, but {@link #append} for
 * one partition never from two threads at once.
 *
 * <p>Calls that need leadership name the leader epoch in which they were decided. A write can thereby never land in a
 * later epoch, in which another broker may have written before it.
 *
 * <p>Refusals are Kafka's own exceptions ({@link org.apache.kafka.common.errors.ApiException}):
 * {@code NotLeaderOrFollowerException} when the partition is not led here in that epoch or is unknown,
 * {@code NotEnoughReplicasException}, {@code RecordTooLargeException}, {@code KafkaStorageException}. The library
 * chooses what its client sees by their type.
 */
public interface StateTopic {

    /**
     * Learns the high watermark (exclusive) of a partition after it has moved, and the present one when it is
     * registered.
     */
    @FunctionalInterface
    interface CommitListener {
        /**
         * Returns at once and takes no lock of the broker's, so it may be called from anywhere, also from inside
         * {@link StateTopic#append}. Two calls may overtake each other; values may be left out, but never the last one.
         *
         * @param highWatermark all offsets below are committed
         */
        void onCommitted(int partition, long highWatermark);
    }

    /**
     * Appends one batch with acks=all semantics (too few in-sync replicas refuse it) and does not wait for its
     * replication. The buffer belongs to the caller again on return.
     *
     * @param guard from {@link #verifyTransaction}, 0 without a transaction
     * @param transactionVersion if the batch is the end of a transaction, the version of that
     * @return the last offset of the batch plus one
     * @throws org.apache.kafka.common.errors.ApiException see the type's comment
     */
    long append(int partition, int leaderEpoch, MemoryRecords batch, long guard, short transactionVersion);

    /** The heap that coordinators have for {@link WriteBuffers}. */
    default long writeBufferBytes() {
        return Long.MAX_VALUE;
    }

    /** False if an {@link #append} would be refused now, whatever its records. */
    default boolean takesWrites(int partition) {
        return true;
    }

    /**
     * Asks the coordinator of a transaction whether this partition is in it, or to add it. Fails with Kafka's own
     * exceptions if it is not.
     *
     * @param apiVersion of the TxnOffsetCommit request, which decides whether to add it, and which errors the client knows
     * @return the guard to append with
     */
    CompletableFuture<Long> verifyTransaction(
            int partition, String transactionalId, long producerId, short producerEpoch, int apiVersion);

    /**
     * Reads whole batches up to the log end, committed or not: at least one if the log holds any at or after the
     * offset, else none. The answer is a copy or otherwise stays readable for as long as it is reachable. May wait for
     * a disk.
     *
     * @param offset of the first record wanted, inclusive; the first batch may start before it
     * @param maxBytes how much to answer at most, but for the first batch, which always comes whole
     * @throws org.apache.kafka.common.errors.ApiException see the type's comment
     */
    MemoryRecords read(int partition, int leaderEpoch, long offset, int maxBytes);

    /**
     * Where the log of a partition led here begins and ends now.
     *
     * @throws org.apache.kafka.common.errors.ApiException see the type's comment
     */
    Extent extent(int partition, int leaderEpoch);

    /**
     * {@code max.message.bytes} of the topic now: larger batches would be refused. Asked for each batch.
     *
     * @throws org.apache.kafka.common.errors.ApiException if the partition is not on this broker
     */
    int maxBatchBytes(int partition);

    /**
     * Deletes the records below an offset that is committed. Completes when all replicas that are alive have done so,
     * or fails with one of Kafka's own exceptions.
     */
    CompletableFuture<Void> deleteRecords(int partition, int leaderEpoch, long beforeOffset);

    /**
     * Registers the listener of a partition. A partition has at most one; a new one replaces the old. It gets high
     * watermarks only while this broker has been the leader ever since that epoch: any other may be of records that have
     * replaced the coordinator's.
     */
    void listen(int partition, int leaderEpoch, CommitListener listener);

    /** Removes that listener, if it is the present one. A call already under way may still arrive. */
    void unlisten(int partition, CommitListener listener);

    /** The partition that owns a group, a transactional id, and so on. */
    static int partitionFor(String id, int partitionCount) {
        return Utils.abs(id.hashCode()) % partitionCount;
    }

    /**
     * A log's bounds.
     *
     * @param logStartOffset first offset kept
     * @param highWatermark all below is committed (exclusive)
     * @param logEndOffset next offset to be written (exclusive)
     */
    record Extent(long logStartOffset, long highWatermark, long logEndOffset) {}
}
