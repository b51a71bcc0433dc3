package io.highwater.broker.backup.store;

import java.util.List;

/** Where the batches are of the logs that one broker has led. */
public record LogIndex(List<Log> logs) {
    /** In the name of an index. */
    public static final String SUFFIX = ".index";

    /**
     * One partition, with the offsets in [startOffset, endOffset).
     *
     * @param firstDirtyOffset of the leader; another one shows that a compaction has run since
     * @param pieces ascending; the first may begin before the log does
     */
    public record Log(
            String topicId,
            int partition,
            long startOffset,
            long endOffset,
            long firstDirtyOffset,
            List<Piece> pieces) {
        /** Of its pieces. */
        public long sizeBytes() {
            return pieces.stream().mapToLong(piece -> piece.bytes().size()).sum();
        }
    }

    /**
     * The batches whose last offsets are in [from, to), as the leader has them.
     *
     * @param lastHeaderCrc a checksum of the offset, epoch and checksum of the last batch, which ends at {@code to}
     */
    public record Piece(long from, long to, int lastHeaderCrc, Extent bytes) {}
}
