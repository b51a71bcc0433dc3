package io.highwater.cli.restore;

import io.highwater.broker.backup.store.LostRange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * All runs of one restore are the same idempotent producer. So a leader takes each batch once, also from a killed run
 * or from two runs at once, and a partition's last batch shows who has written the partition.
 */
final class RestoreProducer {
    /** Clusters count their producer ids up from 0, and never get here. */
    private static final long FIRST_ID = 1L << 62;

    private RestoreProducer() {}

    /** A hash of all that decides which records a partition gets. */
    static long idOf(
            String backupId,
            String topicId,
            long untilMs,
            List<LostRange> skipped,
            List<Integer> joined,
            boolean keepsOffsets) {
        String choice = backupId + " " + topicId + " " + untilMs + " "
                + skipped.stream().map(range -> range.from() + "-" + range.to()).toList()
                + (joined.isEmpty() ? "" : " " + joined) + (keepsOffsets ? " placed" : "");
        UUID hash = UUID.nameUUIDFromBytes(choice.getBytes(StandardCharsets.UTF_8));
        return FIRST_ID | (hash.getLeastSignificantBits() & (FIRST_ID - 1));
    }

    static boolean isRestore(long producerId) {
        return producerId >= FIRST_ID;
    }
}
