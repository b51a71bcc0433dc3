package io.highwater.console.records;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of one step of a search.
 *
 * @param records in the direction of the search: by offset within a partition, and by time between partitions
 * @param next the cursor of the next step; null if the search has ended
 * @param passed how many offsets this step has moved on
 * @param left how many offsets remain, as far as their leaders have answered
 */
public record SearchReport(
        List<ShownRecord> records,
        @Nullable String next,
        long passed,
        long left,
        List<Waiting> waiting,
        List<Skipped> skipped) {
    /** A partition that could not be read now. The next step tries again. */
    public record Waiting(int partition, String reason) {}

    /** Offsets that the search has passed without reading them; {@code endOffset} is exclusive. */
    public record Skipped(int partition, long firstOffset, long endOffset, String reason) {}

    /** One reason why records are missing; null if there is none. */
    public @Nullable String firstProblem() {
        return Stream.concat(
                        waiting.stream().map(Waiting::reason),
                        skipped.stream()
                                .map(each -> "offsets " + each.firstOffset + " to " + (each.endOffset - 1)
                                        + " are skipped: " + each.reason))
                .findFirst()
                .orElse(null);
    }
}
