package io.highwater.storage.log;

import io.highwater.storage.producer.RecentBatches;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the last five batches of each producer from the end of the log; a snapshot has only the last one. A client
 * that lost its connection sends all its batches in flight again. The leader must know them as duplicates: if it
 * refused one as a gap in the sequence, the client would start a new epoch and the records would be in the log twice.
 *
 * <p>Waits for the first write after a start or a truncation, so that an idle log is not read. Reads at most
 * {@link #SEARCHED_BYTES}.
 */
final class RecentBatchSearch {
    private static final Logger log = LoggerFactory.getLogger(RecentBatchSearch.class);

    /** How much of the log's end is searched. */
    static final int SEARCHED_BYTES = 4 << 20;

    private final LogState state;
    private volatile boolean due;
    private volatile @Nullable RecentBatches found;

    RecentBatchSearch(LogState state) {
        this.state = state;
        onProducersLoaded();
    }

    /** Owner. The producers' state has come from a snapshot. */
    void onProducersLoaded() {
        found = null;
        due = state.producers.lacksRecentBatches();
    }

    /** Whether {@link #restore} reads nothing. Hot. */
    boolean isPrepared() {
        return !due || found != null;
    }

    /** Reads the log, while nothing is appended. Needs no lock. */
    void prepare() throws IOException {
        if (isPrepared()) {
            return;
        }
        RecentBatches batches = new RecentBatches();
        try (LeasedSegments leased = LeasedSegments.between(state, state.localStartOffset(), Long.MAX_VALUE)) {
            search(leased.all(), batches);
        } catch (DamagedSegmentException e) {
            log.warn(
                    "[{}] {}; batches that producers send again may not be recognized as duplicates",
                    state.topicPartition,
                    e.getMessage());
        }
        found = batches;
    }

    /** Owner. Called before each append. Hot. */
    void restore() throws IOException {
        if (due) {
            prepare();
            state.producers.restore(Objects.requireNonNull(found));
            due = false;
            found = null;
        }
    }

    private void search(List<SegmentLease> all, RecentBatches batches) throws IOException {
        int first = all.size();
        long bytes = 0;
        while (first > 0 && bytes < SEARCHED_BYTES) {
            bytes += all.get(--first).sizeBytes();
        }
        int tooMuch = (int) Math.max(0, bytes - SEARCHED_BYTES); // always less than the first segment
        for (SegmentLease segment : all.subList(first, all.size())) {
            search(segment, tooMuch, batches);
            tooMuch = 0;
        }
    }

    private void search(SegmentLease segment, int position, RecentBatches batches) throws IOException {
        long start = position == 0 ? segment.baseOffset() : segment.indexedOffsetFrom(position);
        if (start >= 0) {
            SegmentBatches.forEach(segment, Math.max(start, state.localStartOffset()), state.logEndOffset, batch -> {
                // A wrong sequence would make a new batch pass for a duplicate.
                if (batch.hasProducerId() && batch.isValid()) {
                    batches.onBatch(batch);
                }
            });
        }
    }
}
