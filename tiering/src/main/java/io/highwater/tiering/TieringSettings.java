package io.highwater.tiering;

/**
 * The settings of a broker for tiered storage. The numbers of threads and the quotas may change while it runs.
 *
 * @param intervalMs between two rounds of copies and deletions
 * @param metadataThreads read the metadata, and rebuild followers
 * @param maxWaitingReads for a reader thread
 * @param maxBatchBytes a longer batch in the store is taken for damage
 * @param maxCustomMetadataBytes that a store may add to a segment's metadata
 */
public record TieringSettings(
        int nodeId,
        long intervalMs,
        int copyThreads,
        int deleteThreads,
        int metadataThreads,
        int readerThreads,
        int maxWaitingReads,
        long cacheBytes,
        long maxBatchBytes,
        long copyBytesPerSecond,
        long fetchBytesPerSecond,
        int maxCustomMetadataBytes) {}
