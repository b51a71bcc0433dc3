package io.highwater.storage.log;

import io.highwater.storage.damage.KnownDamage;

/**
 * The log that was found in a directory.
 *
 * @param segments at least one; the last takes appends
 * @param logStartOffset first offset of the log
 * @param logEndOffset next offset to be written
 * @param recoveryPoint all below it is flushed
 * @param damage as stored, and as found while it was opened
 * @param endsEarly see {@link SharedLog#endsEarly}
 * @param hasUnflushedTransactions whether a batch from the recovery point on is of a transaction
 */
record LoadedLog(
        SegmentList segments,
        long logStartOffset,
        long logEndOffset,
        long recoveryPoint,
        KnownDamage damage,
        boolean endsEarly,
        boolean hasUnflushedTransactions) {}
