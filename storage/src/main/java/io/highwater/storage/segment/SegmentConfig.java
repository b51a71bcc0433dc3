package io.highwater.storage.segment;

/**
 * The settings of a segment.
 *
 * @param maxBytes largest size of its file
 * @param indexBytes full size of each index file
 * @param indexIntervalBytes bytes of batches between two index entries
 * @param rollJitterMs subtracted from the age at which it is rolled
 * @param cache limits the open files of this segment and others
 */
public record SegmentConfig(
        int maxBytes, int indexBytes, int indexIntervalBytes, long rollJitterMs, OpenSegments cache) {}
