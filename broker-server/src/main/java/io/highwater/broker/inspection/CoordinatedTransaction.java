package io.highwater.broker.inspection;

import java.util.List;

/**
 * An open transaction, as its coordinator knows it.
 *
 * @param id the transactional id
 * @param producerId the id of its producer
 * @param producerEpoch the epoch of its producer
 * @param state Kafka's name of it: Ongoing, PrepareCommit or PrepareAbort
 * @param timeoutMs after this time its coordinator aborts it
 * @param ageMs the time since it began
 * @param partitions the partitions that it has written to; while it ends, those that do not know yet
 */
public record CoordinatedTransaction(
        String id,
        long producerId,
        int producerEpoch,
        String state,
        long timeoutMs,
        long ageMs,
        List<PartitionName> partitions) {
    /** With an empty id, for a user who may not describe it. */
    public CoordinatedTransaction withoutId() {
        return new CoordinatedTransaction("", producerId, producerEpoch, state, timeoutMs, ageMs, partitions);
    }
}
