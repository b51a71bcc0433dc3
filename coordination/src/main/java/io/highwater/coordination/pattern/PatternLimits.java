package io.highwater.coordination.pattern;

import org.jspecify.annotations.Nullable;

/** Decides whether a client's pattern may be compiled. The time for that grows only with the pattern's length. */
public final class PatternLimits {
    /** As in RE2. */
    private static final int MAX_REPEATS = 1_000;

    /** A string of the protocol has at most 32,767 characters, and each becomes about one instruction. */
    private static final int MAX_SIZE = 50_000;

    /** The compiler can need two large stack frames for each. A topic's name has at most 249 characters. */
    private static final int MAX_LENGTH = 600;

    /** So many frames of the matcher fit well into a thread's usual stack of 1 MiB. */
    private static final int MAX_WALK = 3_000;

    private static final int MAX_EMPTY_WAYS = 1_000;

    private PatternLimits() {}

    /** Which limit a pattern for RE2/J exceeds, as a clause; null if none. It may still be invalid. */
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
        if (cost.repeats() > MAX_REPEATS) {
            return "the counts of its nested repeats multiply to more than " + MAX_REPEATS;
        }
        if (cost.size() > MAX_SIZE) {
            return "with its repeats written out, it has more than " + MAX_SIZE + " instructions";
        }
        if (cost.length() + cost.nesting() > MAX_LENGTH) {
            return "one of its alternatives has more than " + MAX_LENGTH + " characters, classes and optional copies";
        }
        if (cost.twoWalks() > MAX_WALK) {
            return "its alternatives, repeats and brackets make a chain of more than " + MAX_WALK + " steps";
        }
        return backtracks && cost.emptyWays() > MAX_EMPTY_WAYS
                ? "it has more than " + MAX_EMPTY_WAYS + " ways to match the empty text"
                : null;
    }
}
