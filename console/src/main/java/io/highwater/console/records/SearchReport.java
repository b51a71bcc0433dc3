package io.highwater.console.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.highwater.console.view.Coverage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of one step of a search.
 *
 * @param records in the direction of the search: by offset within a partition, and by time between partitions
 * @param next the cursor of the next step; null if the search has ended
 * @param passed how many offsets this step has moved on
 * @param left how many offsets remain, without those of the uncounted partitions
 * @param uncounted how many partitions have not been reached in any step, so that their size is unknown
 * @param undecoded among the offsets that this step has passed; null if there are none
 * @param note why an offset that was asked for gives no records in some partitions; null if there is no such reason
 * @param coverage of this step
 */
public record SearchReport(
        List<ShownRecord> records,
        @Nullable String next,
        long passed,
        long left,
        int uncounted,
        List<Waiting> waiting,
        List<Skipped> skipped,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Undecoded undecoded,
        @Nullable String note,
        Bounds bounds,
        Coverage coverage) {
    private static final int MAX_NAMED = 8;

    /** A partition that could not be read now. The next step tries again. */
    public record Waiting(int partition, String reason) {}

    /** Offsets that the search has passed without reading them; {@code endOffset} is exclusive. */
    public record Skipped(int partition, long firstOffset, long endOffset, String reason) {
        /** As a gap of the coverage. */
        @JsonProperty("text")
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "Partition %d, offsets %,d to %,d are skipped: %s.",
                    partition,
                    firstOffset,
                    endOffset - 1,
                    reason);
        }
    }

    /** How many records have a schema, but were only searched as they are stored, and the reason for one of them. */
    public record Undecoded(long records, String reason) {
        /** As a gap of the coverage. */
        @JsonProperty("text")
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "%,d %s could not be decoded, and may hide matches. One reason: %s.",
                    records,
                    records == 1 ? "record" : "records",
                    reason);
        }
    }

    /**
     * What the parameters mean, in all steps. Both times are inclusive, and null if none was given.
     *
     * @param partitions how many the search covers
     * @param topicPartitions how many the topic has
     */
    public record Bounds(
            String topicId,
            int partitions,
            int topicPartitions,
            @Nullable Long sinceMs,
            @Nullable Long untilMs) {}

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

    static List<String> gaps(List<Waiting> waiting, List<Skipped> skipped, @Nullable Undecoded undecoded) {
        Map<String, List<Integer>> byReason = new LinkedHashMap<>();
        waiting.forEach(each -> byReason.computeIfAbsent(each.reason, reason -> new ArrayList<>())
                .add(each.partition));
        return Stream.concat(
                        byReason.entrySet().stream()
                                .limit(MAX_NAMED)
                                .map(each -> "Still to be read: " + named(each.getValue()) + ", because "
                                        + each.getKey() + "."),
                        Stream.concat(
                                skipped.stream().map(Skipped::text),
                                Stream.ofNullable(undecoded).map(Undecoded::text)))
                .toList();
    }

    /** Such as "partitions 1, 2" or "12 partitions". */
    static String named(List<Integer> partitions) {
        return partitions.size() > MAX_NAMED
                ? partitions.size() + " partitions"
                : partitions.stream()
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", partitions.size() > 1 ? "partitions " : "partition ", ""));
    }
}
