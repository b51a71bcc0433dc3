package io.highwater.console.records;

import io.highwater.storage.validation.RecordPreviews;
import java.util.EnumSet;
import java.util.Set;

/**
 * What a search looks for.
 *
 * @param lastPartition inclusive; may be beyond those of the topic
 * @param at the offset or the time, if the origin needs one
 * @param limit how many records one step returns at most
 * @param beganMs when its first step was asked for
 */
public record RecordQuery(
        int firstPartition, int lastPartition, Origin origin, long at, Wanted wanted, int limit, long beganMs) {
    /** With so many, the cursor still fits into a request line. */
    public static final int MAX_PARTITIONS = 1_000;

    public static final int MAX_LIMIT = 100;
    public static final int MAX_TEXT_CHARS = 256;

    /** Where a search begins. Except from {@link #NOW}, it covers the records that were committed when it began. */
    public enum Origin {
        /** Goes backward. */
        END,
        START,
        OFFSET,
        TIME,
        /** Follows new records, and never ends. */
        NOW
    }

    /** Where in a record the text is looked for. */
    public enum Scope {
        ALL,
        KEY,
        VALUE,
        HEADER;

        Set<RecordPreviews.Field> fields() {
            return this == ALL
                    ? EnumSet.allOf(RecordPreviews.Field.class)
                    : EnumSet.of(RecordPreviews.Field.valueOf(name()));
        }
    }

    /** Which form of a part must have the text. JSON has it in each form, however it is escaped or spaced. */
    public enum Matching {
        STORED,
        /** Also the stored form. The records of the answer are then as the page shows them, too. */
        SHOWN,
        SHOWN_IN_ANY_CASE
    }

    /**
     * Which records match.
     *
     * @param text what a record must contain; empty for all records
     * @param sinceMs the earliest timestamp
     * @param untilMs the latest timestamp
     */
    public record Wanted(String text, Scope scope, Matching matching, long sinceMs, long untilMs) {
        RecordPreviews.Filter asFilter() {
            return new RecordPreviews.Filter(text.isEmpty() ? null : finder(), scope.fields(), sinceMs, untilMs);
        }

        private RecordPreviews.Finder finder() {
            return matching == Matching.STORED ? new PartFinder(text, matching) : new PastedFinder(text, matching);
        }
    }

    /** For any records of one partition. */
    public static RecordQuery of(int partition, Origin origin, long at, int limit) {
        return new RecordQuery(
                partition,
                partition,
                origin,
                at,
                new Wanted("", Scope.ALL, Matching.STORED, Long.MIN_VALUE, Long.MAX_VALUE),
                limit,
                0);
    }

    boolean isBackward() {
        return origin == Origin.END;
    }
}
