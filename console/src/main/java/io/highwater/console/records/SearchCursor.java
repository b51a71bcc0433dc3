package io.highwater.console.records;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * What a search has not read yet. It comes from the client, and grants nothing: it only chooses offsets in the topic that
 * the request names.
 *
 * @param ranges in the order in which the next step reads them
 */
public record SearchCursor(Uuid topicId, List<Range> ranges) {
    private static final int RADIX = Character.MAX_RADIX;

    /**
     * The unread offsets of one partition.
     *
     * @param fromOffset -1 until the leader has said where the search begins
     * @param endOffset exclusive
     * @param window how many offsets before the end a backward search fetches next
     */
    public record Range(int partition, long fromOffset, long endOffset, int window) {}

    /**
     * The reverse of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is no cursor
     */
    public static SearchCursor parse(String text) {
        String[] parts = text.split("\\*", RecordQuery.MAX_PARTITIONS + 1);
        List<Range> ranges = Stream.of(parts).skip(1).map(SearchCursor::range).toList();
        if (ranges.isEmpty() || ranges.stream().map(Range::partition).distinct().count() < ranges.size()) {
            throw new IllegalArgumentException("a cursor names each of its partitions once");
        }
        return new SearchCursor(Uuid.fromString(parts[0]), ranges);
    }

    private static Range range(String text) {
        String[] numbers = text.split("\\.", 4);
        if (numbers.length < 4) {
            throw new IllegalArgumentException("a range has four numbers");
        }
        Range range = new Range(
                Integer.parseInt(numbers[0], RADIX),
                Long.parseLong(numbers[1], RADIX),
                Long.parseLong(numbers[2], RADIX),
                Integer.parseInt(numbers[3], RADIX));
        if (range.partition < 0 || range.fromOffset < -1 || range.endOffset < range.fromOffset || range.window < 1) {
            throw new IllegalArgumentException("no search has " + range);
        }
        return range;
    }

    /** Needs no escapes in a URL. */
    @Override
    public String toString() {
        return topicId
                + ranges.stream()
                        .map(each -> LongStream.of(each.partition, each.fromOffset, each.endOffset, each.window)
                                .mapToObj(number -> Long.toString(number, RADIX))
                                .collect(Collectors.joining(".", "*", "")))
                        .collect(Collectors.joining());
    }
}
