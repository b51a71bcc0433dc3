package io.highwater.coordination.pattern;

import java.util.List;

/**
 * Upper bounds of what a part of a pattern becomes. They are doubles, because products soon leave the range of a long.
 *
 * @param size instructions, with all repeats written out
 * @param repeats the largest product of nested repeat counts
 * @param length characters and classes in a row, as written
 * @param nesting levels of brackets and repeats; each optional copy of a repeat is one more
 * @param walk instructions that a matcher can follow in one go without reading; RE2/J needs a stack frame for each
 * @param twoWalks the same if a loop lets it leave the part and enter it again
 * @param mayBeEmpty whether it can match the empty text
 * @param emptyWays ways to pass it without reading, each of which a matcher that backtracks tries
 */
record PatternCost(
        double size,
        double repeats,
        double length,
        double nesting,
        double walk,
        double twoWalks,
        boolean mayBeEmpty,
        double emptyWays) {
    static final PatternCost NOTHING = new PatternCost(0, 1, 0, 0, 0, 0, true, 1);

    /** An anchor or a boundary. */
    static final PatternCost ASSERTION = new PatternCost(1, 1, 1, 0, 1, 1, true, 1);

    /** What reads one character. */
    static PatternCost character(double size) {
        return new PatternCost(size, 1, 1, 0, 0, 0, false, 1);
    }

    static PatternCost anyOf(List<PatternCost> branches) {
        if (branches.size() == 1) {
            return branches.get(0);
        }
        double size = 0;
        double repeats = 1;
        double length = 0;
        double nesting = 0;
        double walk = 0;
        double twoWalks = 0;
        double mostWays = 1;
        double emptyWays = 0;
        for (PatternCost branch : branches) {
            size += Math.max(1, branch.size) + 1;
            repeats = Math.max(repeats, branch.repeats);
            length = Math.max(length, branch.length);
            nesting = Math.max(nesting, branch.nesting);
            walk = Math.max(walk, branch.walk);
            twoWalks = Math.max(twoWalks, Math.max(branch.twoWalks, 2 * branch.walk));
            mostWays = Math.max(mostWays, branch.emptyWays);
            emptyWays += branch.mayBeEmpty ? branch.emptyWays : 0;
        }
        int forks = branches.size();
        return new PatternCost(
                size,
                repeats,
                length,
                nesting,
                walk + forks,
                twoWalks + forks,
                emptyWays > 0,
                Math.max(mostWays, emptyWays));
    }

    PatternCost then(PatternCost next) {
        return new PatternCost(
                size + next.size,
                Math.max(repeats, next.repeats),
                length + next.length,
                Math.max(nesting, next.nesting),
                walk + next.walk,
                twoWalks + next.twoWalks,
                mayBeEmpty && next.mayBeEmpty,
                emptyWays * next.emptyWays);
    }

    /** @param isAssertion whether the brackets only look at what is before or behind */
    PatternCost inBrackets(boolean isAssertion) {
        int empty = mayBeEmpty ? 1 : 0; // an empty branch is an instruction too
        return new PatternCost(
                size + 3,
                repeats,
                length,
                nesting + 1,
                walk + 2 + empty,
                twoWalks + 2 + empty,
                mayBeEmpty || isAssertion,
                emptyWays);
    }

    /** @param max equal to {@code min} for a repeat without an end */
    PatternCost repeated(double min, double max) {
        double copies = Math.max(1, max);
        double forks = Math.max(0, max - min) + 2;
        return new PatternCost(
                copies * size + forks,
                copies * repeats,
                length,
                nesting + forks - 1,
                copies * walk + forks,
                copies * twoWalks + forks,
                mayBeEmpty || min == 0,
                Math.pow(emptyWays, copies) + (mayBeEmpty ? 1 : 0));
    }
}
