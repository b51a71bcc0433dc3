package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch;
import io.highwater.broker.peer.FetchedBatch.Outcome;
import io.highwater.controlplane.PartitionView;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Finds out what has become of transactions behind an open one, where a leader does not list those that were aborted. It
 * reads on to their markers. For one step of a search, on its thread.
 */
final class MarkerSearch {
    private final LeaderReads leaders;
    private final KnownMarkers known;
    private final BooleanSupplier isLate;
    private boolean hasFetched;

    MarkerSearch(LeaderReads leaders, KnownMarkers known, BooleanSupplier isLate) {
        this.leaders = leaders;
        this.known = known;
        this.isLate = isLate;
        known.trim();
    }

    /** Lets each fetch for another record serve this one too. */
    void expect(PartitionView partition, FoundRecord record) {
        var unused = known.around(partition, record);
    }

    /**
     * Never {@link Outcome#UNKNOWN}.
     *
     * @param endOffset a transaction without a marker before it is open
     * @throws IOException also if the time is over. A later step goes on where this one has stopped
     */
    Outcome outcome(PartitionView partition, FoundRecord record, long endOffset) throws IOException {
        while (true) {
            KnownMarkers.Stretch stretch = known.around(partition, record);
            if (stretch.endOffset() >= endOffset) {
                return Outcome.OPEN;
            }
            if (stretch.marker() != null) {
                return stretch.marker();
            }
            // Most markers are near. But to read on for an open transaction would read all the rest of the log.
            boolean isFar = stretch.endOffset() > record.unmarkedEndOffset();
            if (isFar
                    && leaders.isOpen(
                            partition, record.producerId(), record.preview().offset())) {
                return Outcome.OPEN;
            }
            if (hasFetched && isLate.getAsBoolean()) {
                throw new IOException("the end of a long transaction has not been reached yet");
            }
            hasFetched = true;
            fetch(partition, stretch.endOffset());
        }
    }

    private void fetch(PartitionView partition, long offset) throws IOException {
        try {
            List<FetchedBatch> batches = leaders.fetch(partition, offset, SearchCursor.Moment.ONLY_MARKERS);
            known.onFetched(partition, offset, batches.get(batches.size() - 1).endOffset(), batches);
        } catch (LeaderReads.LargeBatchException e) {
            known.onFetched(partition, offset, offset + 1, List.of()); // no marker is so large
        }
    }
}
