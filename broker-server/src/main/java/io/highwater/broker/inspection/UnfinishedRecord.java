package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/**
 * The record at the start offset of a share partition, which has been delivered and is not finished.
 *
 * @param state AVAILABLE, ACQUIRED or ARCHIVING
 * @param memberId of the member that holds it, or was last seen to; null if none is known
 * @param ageMs for at least so long it has been the oldest
 * @param full whether no new record is delivered until it is finished
 * @param idleMs for at least so long it has been available, and the group has held no record of the partition
 */
public record UnfinishedRecord(
        String group,
        PartitionName partition,
        long offset,
        String state,
        int deliveryCount,
        @Nullable String memberId,
        long ageMs,
        boolean full,
        long idleMs) {}
