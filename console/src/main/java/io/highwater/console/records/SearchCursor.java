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
 * @param beganMs when the search began, which is what "now" means in all its steps
 * @param ranges in the order in which the next step reads them
 */
public record SearchCursor(Uuid topicId, long beganMs, List<Range> ranges) {
    private static final int RADIX = Character.MAX_RADIX;

    /**
     * A partition in which a transaction was open when the search began. The search reports transactions as they were
     * then. Otherwise one that is committed meanwhile would be so only in its later records, or lack those beyond the end.
     */
    public record Moment(long stableOffset, long highWatermark) {
        /** Nothing was open, or the reader wants what is true now. */
        static final Moment ANY = new Moment(Long.MAX_VALUE, Long.MAX_VALUE);

        /** For a read that needs no list of aborted transactions. */
        static final Moment ONLY_MARKERS = new Moment(0, Long.MAX_VALUE);
    }

    /**
     * The unread offsets of one partition.
     *
     * @param fromOffset -1 until the leader has said where the search begins
     * @param endOffset exclusive
     * @param window how many offsets before the end a backward search fetches next
     */
    public record Range(int partition, long fromOffset, long endOffset, int window, Moment moment) {
        Range(int partition, long fromOffset, long endOffset, int window) {
            this(partition, fromOffset, endOffset, window, Moment.ANY);
        }

        private LongStream numbers() {
            return LongStream.of(partition, fromOffset, endOffset, window, moment.stableOffset, moment.highWatermark)
                    .limit(moment.equals(Moment.ANY) ? 4 : 6);
        }
    }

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
        int dot = parts[0].indexOf('.');
        if (dot < 0) {
            throw new IllegalArgumentException("a cursor begins with a topic and a time");
        }
        return new SearchCursor(
                Uuid.fromString(parts[0].substring(0, dot)),
                Long.parseLong(parts[0].substring(dot + 1), RADIX),
                ranges);
    }

    private static Range range(String text) {
        String[] numbers = text.split("\\.", 6);
        if (numbers.length != 4 && numbers.length != 6) {
            throw new IllegalArgumentException("a range has four or six numbers");
        }
        Range range = new Range(
                Integer.parseInt(numbers[0], RADIX),
                Long.parseLong(numbers[1], RADIX),
                Long.parseLong(numbers[2], RADIX),
                Integer.parseInt(numbers[3], RADIX),
                numbers.length == 4
                        ? Moment.ANY
                        : new Moment(Long.parseLong(numbers[4], RADIX), Long.parseLong(numbers[5], RADIX)));
        if (range.partition < 0 || range.fromOffset < -1 || range.endOffset < range.fromOffset || range.window < 1) {
            throw new IllegalArgumentException("no search has " + range);
        }
        return range;
    }

    /** Needs no escapes in a URL. */
    @Override
    public String toString() {
        return topicId + "." + Long.toString(beganMs, RADIX)
                + ranges.stream()
                        .map(each -> each.numbers()
                                .mapToObj(number -> Long.toString(number, RADIX))
                                .collect(Collectors.joining(".", "*", "")))
                        .collect(Collectors.joining());
    }
}
