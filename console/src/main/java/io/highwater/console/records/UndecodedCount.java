package io.highwater.console.records;

import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Counts the records of one partition that a step has passed and could not decode. A step may give matches back, with all
 * that follows them, so it remembers the count at each match.
 */
final class UndecodedCount {
    private final Map<Long, Long> beforeMatch = new HashMap<>();
    private long count;
    private String reason = "";

    /**
     * @param matches those that are kept of the batch, in the direction of the search
     * @param atStart what the reader had counted before the batch
     * @param endsAtMatch whether the rest of the batch waits for the next step
     */
    void addBatch(
            List<FoundRecord> matches, long atStart, MatchReader reader, boolean isBackward, boolean endsAtMatch) {
        long base = count;
        count += reader.undecoded() - atStart;
        if (count > base && reason.isEmpty()) {
            reason = reader.lastFailure();
        }
        for (FoundRecord match : matches) {
            long own = match.decodings().isCounted() ? 1 : 0;
            long counted = match.decodings().counted();
            long before = base + (isBackward ? reader.undecoded() - counted : counted - own - atStart);
            beforeMatch.put(match.preview().offset(), before);
            count = endsAtMatch ? before + own : count;
        }
    }

    /** The step has not passed this match after all. */
    void unread(long offset) {
        count = Math.min(count, beforeMatch.getOrDefault(offset, count));
    }

    void clear() {
        count = 0;
    }

    /** Empty if there is none. */
    Stream<SearchReport.Undecoded> report() {
        return count == 0 ? Stream.empty() : Stream.of(new SearchReport.Undecoded(count, Phrases.printable(reason)));
    }
}
