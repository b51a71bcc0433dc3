package io.highwater.cli.copy;

import java.time.Instant;

/** The timestamps that are wanted, with both bounds. As for {@code consume}, each record's own timestamp counts. */
public record TimeRange(long fromMs, long untilMs) {
    static final TimeRange ALL = new TimeRange(Long.MIN_VALUE, Long.MAX_VALUE);

    /** {@link Instant#MIN} and {@link Instant#MAX} are beyond all timestamps. */
    public static TimeRange of(Instant from, Instant until) {
        // A timestamp has whole milliseconds, so the first time is rounded up.
        boolean isEdge = from.equals(Instant.MIN) || from.equals(Instant.MAX);
        return new TimeRange(millisOf(isEdge ? from : from.plusNanos(999_999)), millisOf(until));
    }

    private static long millisOf(Instant time) {
        return time.equals(Instant.MIN)
                ? Long.MIN_VALUE
                : time.equals(Instant.MAX) ? Long.MAX_VALUE : time.toEpochMilli();
    }

    boolean covers(long timestampMs) {
        return timestampMs >= fromMs && timestampMs <= untilMs;
    }
}
