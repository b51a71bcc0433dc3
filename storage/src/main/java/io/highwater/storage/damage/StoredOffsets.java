package io.highwater.storage.damage;

/**
 * What the files of a log directory say about one of its logs. None has a checksum. An offset is 0 if none is stored.
 *
 * @param logStartOffset the records below it were deleted
 * @param recoveryPoint all below it was flushed
 * @param highWatermark all below it was committed
 * @param compacted whether the topic is compacted, or the checkpoint of the cleaner names the log
 * @param cleanShutdown whether the log was closed, at its recovery point
 * @param mayBeTiered whether the records before its first segment may be in a remote store
 */
public record StoredOffsets(
        long logStartOffset,
        long recoveryPoint,
        long highWatermark,
        boolean compacted,
        boolean cleanShutdown,
        boolean mayBeTiered) {}
