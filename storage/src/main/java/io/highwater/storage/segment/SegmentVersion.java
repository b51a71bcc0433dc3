package io.highwater.storage.segment;

/**
 * Equal for as long as a segment has the same bytes: it was neither appended to, truncated nor replaced.
 *
 * @param baseOffset of the segment
 * @param identity differs from that of every other segment
 * @param truncations how often it was truncated
 * @param sizeBytes of its batches
 */
public record SegmentVersion(long baseOffset, Object identity, int truncations, int sizeBytes) {}
