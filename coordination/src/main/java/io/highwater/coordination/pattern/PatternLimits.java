package io.highwater.coordination.pattern;

import org.jspecify.annotations.Nullable;

/** Decides whether a client's pattern may be compiled. The time for that grows only with the pattern's length. */
public final class PatternLimits {
    /** About 20 MB of heap while it is matched. Without repeats, the longest string of the protocol has a third of this. */
    static final int MAX_SIZE = 250_000;

    private static final int MAX_EMPTY_WAYS = 1_000;

    private PatternLimits() {}

    /** Which limit a pattern for RE2/J exceeds, as a clause; null if none. It may still be invalid, and needs one of the {@link PatternThreads}. */
    public static @Nullable String excess(String pattern) {
        return excess(pattern, false);
    }

    /**
     * The same for one of {@code java.util.regex}, whose caller also has to limit how often a match reads its text.
     * Comments and nested classes are read as RE2 would read them.
     */
    public static @Nullable String excessWithBacktracking(String pattern) {
        return excess(pattern, true);
    }

    /** An upper bound of the instructions that a pattern becomes; at most the limit. */
    public static int size(String pattern) {
        try {
            return (int) Math.min(MAX_SIZE, PatternReader.read(pattern).size());
        } catch (IllegalArgumentException e) {
            return MAX_SIZE;
        }
    }

    private static @Nullable String excess(String pattern, boolean backtracks) {
        PatternCost cost;
        try {
            cost = PatternReader.read(pattern);
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
        if (cost.size() > MAX_SIZE) {
            return "with its repeats written out, it has more than " + MAX_SIZE + " instructions";
        }
        return backtracks && cost.emptyWays() > MAX_EMPTY_WAYS
                ? "it has more than " + MAX_EMPTY_WAYS + " ways to match the empty text"
                : null;
    }
}
