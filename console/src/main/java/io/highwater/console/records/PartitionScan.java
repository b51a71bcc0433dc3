package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch;
import io.highwater.console.records.SearchReport.Skipped;
import io.highwater.controlplane.PartitionView;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Reads on in one partition, for one step of a search. The thread of searches. */
final class PartitionScan {
    /** With so many gaps, the rest waits for the next step. */
    private static final int MAX_SKIPPED = 4;

    /** A backward search fetches at most so many times the offsets of its last fetch. */
    private static final int MAX_GROWTH = 16;

    private final PartitionView partition;
    private final RecordQuery query;
    private final LeaderReads leaders;
    private final MatchReader reader;
    private final List<Skipped> skipped = new ArrayList<>();
    private final UndecodedCount undecoded = new UndecodedCount();

    /** The unread offsets; see {@link SearchCursor.Range}. */
    private long fromOffset;

    private long endOffset;
    private int window;
    private SearchCursor.Moment moment;

    /** As the leader has listed it in this step; -1 before. */
    private long highWatermark = -1;

    private long leftAtFirst;
    private long fetchedBytes;

    PartitionScan(
            PartitionView partition,
            SearchCursor.Range range,
            RecordQuery query,
            LeaderReads leaders,
            MatchReader reader) {
        this.partition = partition;
        this.query = query;
        this.leaders = leaders;
        this.reader = reader;
        this.fromOffset = range.fromOffset();
        this.endOffset = range.endOffset();
        this.window = range.window();
        this.moment = range.moment();
        this.leftAtFirst = left();
    }

    /**
     * Adds matches in the direction of the search, until there are enough, or about {@code maxBytes} are read, or the
     * time is over. What it has found before a failure stays valid. If a schema is still being fetched, it fails and
     * takes all back, so that nothing waits for a registry. It reads only the fetch in which that happens.
     */
    void read(List<FoundRecord> found, long maxBytes, BooleanSupplier isLate) throws IOException {
        fitToLog();
        SearchCursor.Range before = range();
        long missesBefore = reader.misses();
        try {
            readOn(found, maxBytes, () -> isLate.getAsBoolean() || reader.misses() > missesBefore);
        } catch (IOException | KafkaException e) {
            if (reader.misses() == missesBefore) {
                throw e;
            }
        }
        if (reader.misses() > missesBefore) {
            found.clear();
            undecoded.clear();
            fromOffset = before.fromOffset();
            endOffset = before.endOffset();
            window = before.window();
            throw new IOException("the schema registry has not answered yet");
        }
    }

    private void readOn(List<FoundRecord> found, long maxBytes, BooleanSupplier isLate) throws IOException {
        long readBefore = reader.readBytes();
        BooleanSupplier isDone = () -> left() == 0
                || found.size() >= query.limit()
                || skipped.size() >= MAX_SKIPPED
                || (passed() > 0 && Math.max(fetchedBytes, reader.readBytes() - readBefore) >= maxBytes);
        while (!isDone.getAsBoolean()) {
            if (query.isBackward()) {
                fetchBackward(found, isDone);
            } else {
                fetchForward(found, isDone);
            }
            if (isLate.getAsBoolean()) {
                return;
            }
        }
    }

    /** The answer has no room for this match, so a later step finds it again. */
    void unread(long offset) {
        fromOffset = Math.min(fromOffset, offset);
        endOffset = Math.max(endOffset, offset + 1);
        undecoded.unread(offset);
    }

    Stream<SearchReport.Undecoded> undecoded() {
        return undecoded.report();
    }

    SearchCursor.Range range() {
        return new SearchCursor.Range(partition.index(), fromOffset, endOffset, window, moment);
    }

    /** Whether the leader has said which offsets the search covers. */
    boolean hasBegun() {
        return fromOffset >= 0;
    }

    /** After {@link #read}: markers from here on do not count for this search. */
    long markersEndOffset() {
        return Math.min(highWatermark, moment.highWatermark());
    }

    long highWatermark() {
        return highWatermark;
    }

    boolean hasEnded() {
        return hasBegun() && left() == 0 && query.origin() != RecordQuery.Origin.NOW;
    }

    long left() {
        return endOffset - fromOffset;
    }

    long passed() {
        return leftAtFirst - left();
    }

    /** Without those that a later step reaches again. */
    Stream<Skipped> skipped() {
        return skipped.stream().filter(each -> each.firstOffset() < fromOffset || each.endOffset() > endOffset);
    }

    /** Fixes the offsets and the moment, unless the search has done so. A step asks each leader only once. */
    void fitToLog() throws IOException {
        long logStart = leaders.offset(partition, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        long stableOffset = hasBegun() || query.origin() == RecordQuery.Origin.NOW
                ? Long.MAX_VALUE
                : leaders.lastStableOffset(partition);
        highWatermark = leaders.offset(partition, ListOffsetsRequest.LATEST_TIMESTAMP);
        if (!hasBegun()) {
            long first = switch (query.origin()) {
                case START, END -> logStart;
                case OFFSET -> query.at();
                case TIME -> leaders.offset(partition, query.at());
                case NOW -> highWatermark;
            };
            fromOffset = first < 0 ? highWatermark : first;
            endOffset = highWatermark;
            moment = stableOffset < highWatermark
                    ? new SearchCursor.Moment(stableOffset, highWatermark)
                    : SearchCursor.Moment.ANY;
        }
        if (endOffset > highWatermark) {
            skip(highWatermark, endOffset, "the log was truncated");
        }
        endOffset = query.origin() == RecordQuery.Origin.NOW ? highWatermark : Math.min(endOffset, highWatermark);
        long kept = Math.min(Math.max(fromOffset, logStart), endOffset);
        skip(fromOffset, kept, "they have been deleted");
        fromOffset = kept;
        leftAtFirst = left();
    }

    private void fetchForward(List<FoundRecord> found, BooleanSupplier isDone) throws IOException {
        List<FetchedBatch> batches;
        try {
            batches = leaders.fetch(partition, fromOffset, moment);
        } catch (LeaderReads.LargeBatchException e) {
            // Where the batch ends is not known.
            skip(fromOffset, fromOffset + 1, String.valueOf(e.getMessage()));
            fromOffset++;
            return;
        }
        for (int i = 0; i < batches.size() && !isDone.getAsBoolean(); i++) {
            FetchedBatch batch = batches.get(i);
            int foundBefore = found.size();
            long counted = reader.undecoded();
            scan(batch, fromOffset, match -> found.add(match) && found.size() < query.limit());
            undecoded.addBatch(
                    found.subList(foundBefore, found.size()), counted, reader, false, found.size() == query.limit());
            long reached = found.size() < query.limit() ? batch.endOffset() : lastOffset(found) + 1;
            fromOffset = Math.max(fromOffset, Math.min(reached, endOffset));
        }
    }

    /** A log can only be read forward. So this guesses how far before the end a fetch may begin, and still reach it. */
    private void fetchBackward(List<FoundRecord> found, BooleanSupplier isDone) throws IOException {
        int offsets = (int) Math.min(window, left());
        long first = endOffset - offsets;
        List<FetchedBatch> batches;
        try {
            batches = leaders.fetch(partition, first, moment);
        } catch (LeaderReads.LargeBatchException e) {
            if (offsets == 1) {
                skip(first, endOffset, String.valueOf(e.getMessage()));
                endOffset = first;
            }
            window = Math.max(1, offsets / 2);
            return;
        } catch (IOException e) {
            window = Math.max(1, offsets / 2); // the records after a damaged one can still be read
            throw e;
        }
        long missing = endOffset - batches.get(batches.size() - 1).endOffset();
        if (missing > 0) {
            window = (int) Math.min(missing, offsets / 2);
            return;
        }
        long bytesBefore = fetchedBytes;
        long endBefore = endOffset;
        for (int i = batches.size() - 1; i >= 0 && !isDone.getAsBoolean(); i--) {
            long begin = i > 0
                    ? batches.get(i - 1).endOffset()
                    : Math.min(first, BatchHeader.baseOffset(batches.get(0).bytes(), 0));
            if (begin < endOffset) {
                scanBackward(batches.get(i), Math.max(begin, fromOffset), found);
            }
        }
        double growth = Math.min(MAX_GROWTH, 0.8 * LeaderReads.FETCH_BYTES / (fetchedBytes - bytesBefore));
        window = (int) Math.max(1, (endBefore - endOffset) * growth);
    }

    private void scanBackward(FetchedBatch batch, long begin, List<FoundRecord> found) {
        int room = query.limit() - found.size();
        long counted = reader.undecoded();
        ArrayDeque<FoundRecord> newest = new ArrayDeque<>();
        scan(batch, begin, match -> {
            if (newest.size() == room) {
                newest.removeLast();
            }
            return newest.offerFirst(match);
        });
        found.addAll(newest);
        undecoded.addBatch(List.copyOf(newest), counted, reader, true, found.size() == query.limit());
        endOffset = found.size() < query.limit() ? begin : lastOffset(found);
    }

    private void scan(FetchedBatch batch, long begin, Predicate<FoundRecord> wantsMore) {
        long end = Math.min(endOffset, batch.endOffset());
        // A fetch in a gap of compaction brings the batch after it, whose size must not keep the window small.
        if (BatchHeader.baseOffset(batch.bytes(), 0) < end) {
            fetchedBytes += batch.bytes().remaining();
        }
        try {
            reader.read(
                    batch.bytes(),
                    begin,
                    end,
                    (match, decodings) -> wantsMore.test(new FoundRecord(
                            partition.index(),
                            match,
                            decodings,
                            batch.outcome(),
                            batch.header().producerId(),
                            batch.unmarkedEndOffset())));
        } catch (IOException | RuntimeException e) {
            skip(begin, end, Phrases.cut(String.valueOf(e.getMessage())));
        }
    }

    private void skip(long first, long end, String reason) {
        if (first >= end) {
            return;
        }
        Skipped last = skipped.isEmpty() ? null : skipped.get(skipped.size() - 1);
        if (last != null && last.reason().equals(reason) && (last.endOffset() == first || last.firstOffset() == end)) {
            skipped.set(
                    skipped.size() - 1,
                    new Skipped(
                            partition.index(),
                            Math.min(first, last.firstOffset()),
                            Math.max(end, last.endOffset()),
                            reason));
        } else {
            skipped.add(new Skipped(partition.index(), first, end, reason));
        }
    }

    private static long lastOffset(List<FoundRecord> found) {
        return found.get(found.size() - 1).preview().offset();
    }
}
