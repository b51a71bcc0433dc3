package io.highwater.coordination.pattern;

import java.util.List;

/**
 * Upper bounds of what a part of a pattern becomes. They are doubles, because products soon leave the range of a long.
 *
 * @param size instructions, with all repeats written out
 * @param mayBeEmpty whether it can match the empty text
 * @param emptyWays ways to pass it without reading, each of which a matcher that backtracks tries
 */
record PatternCost(double size, boolean mayBeEmpty, double emptyWays) {
    static final PatternCost NOTHING = new PatternCost(0, true, 1);

    /** An anchor or a boundary. */
    static final PatternCost ASSERTION = new PatternCost(1, true, 1);

    /** What reads one character. */
    static PatternCost character(double size) {
        return new PatternCost(size, false, 1);
    }

    static PatternCost anyOf(List<PatternCost> branches) {
        if (branches.size() == 1) {
            return branches.get(0);
        }
        double size = 0;
        double mostWays = 1;
        double emptyWays = 0;
        for (PatternCost branch : branches) {
            size += Math.max(1, branch.size) + 1;
            mostWays = Math.max(mostWays, branch.emptyWays);
            emptyWays += branch.mayBeEmpty ? branch.emptyWays : 0;
        }
        return new PatternCost(size, emptyWays > 0, Math.max(mostWays, emptyWays));
    }

    PatternCost then(PatternCost next) {
        return new PatternCost(size + next.size, mayBeEmpty && next.mayBeEmpty, emptyWays * next.emptyWays);
    }

    /** @param isAssertion whether the brackets only look at what is before or behind */
    PatternCost inBrackets(boolean isAssertion) {
        return new PatternCost(size + 3, mayBeEmpty || isAssertion, emptyWays);
    }

    /** @param max equal to {@code min} for a repeat without an end */
    PatternCost repeated(double min, double max) {
        double copies = Math.max(1, max);
        double forks = Math.max(0, max - min) + 2;
        return new PatternCost(
                copies * size + forks, mayBeEmpty || min == 0, Math.pow(emptyWays, copies) + (mayBeEmpty ? 1 : 0));
    }
}
