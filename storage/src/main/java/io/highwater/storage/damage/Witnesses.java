package io.highwater.storage.damage;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What vouches for the two fields of a batch that its checksum does not cover, its offset and its leader epoch, where the batches beside it cannot.
 *
 * @param directory of the partition, where the adjacent segments are; null if they are not asked
 * @param history of leader epochs. It confirms a batch, but condemns none
 * @param maxEpoch of the log's last batch, unless the history confirms a higher one
 * @param gapsBelow the last batch may skip offsets below it
 * @param ends the last batch may also skip offsets if it ends at one of these
 */
public record Witnesses(
        @Nullable Path directory, List<LeaderEpoch> history, int maxEpoch, long gapsBelow, List<Long> ends) {
    /** For a reader that needs only the records: it accepts any gap, and any epoch at the edges or without a history. */
    public static Witnesses lenient(List<LeaderEpoch> history) {
        return new Witnesses(null, history, Integer.MAX_VALUE, Long.MAX_VALUE, List.of());
    }

    boolean judgesEpochs() {
        return directory != null || !history.isEmpty();
    }

    boolean explainGapBefore(StoredBatch last) {
        return last.firstOffset() <= gapsBelow || ends.contains(last.endOffset());
    }

    boolean confirmEpochOf(StoredBatch batch) {
        return LeaderEpochHistory.epochAt(history, batch.endOffset() - 1) == batch.leaderEpoch();
    }
}
