package io.highwater.cli.restore;

/**
 * What one log shows of a committed transaction.
 *
 * @param markerEpoch the producer's epoch in the commit marker
 * @param hasOwnEpoch whether its records have an earlier epoch, as with version 2 of transactions
 * @param newestRecordMs the latest timestamp of its records; {@link #NEVER} if the log has none
 * @param previousMarkerMs of the same producer in this log; {@link #NEVER} if there is none
 */
record TransactionPart(
        long producerId,
        short markerEpoch,
        boolean hasOwnEpoch,
        long markerMs,
        long newestRecordMs,
        long previousMarkerMs) {
    static final long NEVER = Long.MIN_VALUE;
}
