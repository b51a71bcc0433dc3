package io.highwater.cli.copy;

/**
 * How far one partition of a target is behind the high watermark of its source. Records behind an open transaction count. All
 * times are of the wall clock, from before the fetch that has named an end.
 *
 * @param wholeAtMs the target has all that the source had by then
 * @param awaited an end that the source had at {@code awaitedAtMs}, and that the target has yet to reach
 */
record Lag(long offsets, long knownAtMs, long wholeAtMs, long awaited, long awaitedAtMs) {
    /** A source that has named no end for so long may have any. */
    private static final long MAX_AGE_MS = 5_000;

    /** Before the first fetch. */
    static Lag unknown(long wholeAtMs) {
        return new Lag(0, 0, wholeAtMs, 0, wholeAtMs);
    }

    /** When the target has all below {@code written}. */
    Lag next(long written, long end, long atMs) {
        if (written >= end) {
            return new Lag(0, atMs, atMs, end, atMs);
        }
        return written >= awaited
                ? new Lag(end - written, atMs, awaitedAtMs, end, atMs)
                : new Lag(end - written, atMs, wholeAtMs, awaited, awaitedAtMs);
    }

    boolean isKnownAt(long nowMs) {
        return nowMs - knownAtMs <= MAX_AGE_MS;
    }
}
