package io.highwater.storage.segment;

import org.jspecify.annotations.Nullable;

/**
 * Equal for as long as a segment has the same bytes: it was neither appended to, truncated nor replaced.
 *
 * @param baseOffset of the segment
 * @param identity differs from that of every other segment
 * @param truncations how often it was truncated
 * @param sizeBytes of its batches
 */
public record SegmentVersion(long baseOffset, Object identity, int truncations, int sizeBytes) {
    /** How many of its first bytes an earlier version had too: all of that one's if it has only grown since, or none. */
    public int bytesSharedWith(@Nullable SegmentVersion earlier) {
        return earlier != null
                        && earlier.identity.equals(identity)
                        && earlier.truncations == truncations
                        && earlier.sizeBytes <= sizeBytes
                ? earlier.sizeBytes
                : 0;
    }
}
