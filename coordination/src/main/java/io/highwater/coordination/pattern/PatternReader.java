package io.highwater.coordination.pattern;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a pattern in the syntax of RE2 for its {@link PatternCost}, in one pass. It accepts invalid ones too: the library
 * reports those before it writes out any repeat. For one pattern.
 */
final class PatternReader {
    private static final int MAX_BRACKET_DEPTH = 100;

    /** From U+1C80 on, RE2/J searches without end for the other cases of some letters. */
    private static final int FIRST_WITHOUT_FOLDING = 0x1000;

    /** The size of a Unicode class, or of a range whose cases are folded: each is a table of up to 5 KiB. */
    private static final int TABLE_SIZE = 100;

    private static final String ASSERTION_ESCAPES = "AbBzZGk123456789";
    private static final String CLASS_ESCAPES = "dDsSwWpP";

    /** With a leading zero, the braces are plain text. */
    private static final Pattern COUNTS = Pattern.compile("\\{(0|[1-9]\\d{0,8})(?:,(0|[1-9]\\d{0,8})?)?}");

    private static final Pattern FLAGS = Pattern.compile("\\(\\?([a-zA-Z-]*+)([:)])");
    private static final Pattern NAME = Pattern.compile("\\(\\?P?<\\w++>");
    private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?<?[=!]");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:\\^?[a-z]++:]");
    private static final Pattern TABLE = Pattern.compile("\\\\[pP](?:\\{\\^?\\w*+}|\\w)");
    private static final Pattern CODE = Pattern.compile("\\\\x(?:\\{0*(\\p{XDigit}{1,6})}|(\\p{XDigit}{2}))");

    private final String text;
    private final Matcher token;
    private int at;
    private boolean foldsCase;

    private PatternReader(String text) {
        this.text = text;
        this.token = COUNTS.matcher(text);
    }

    /** @throws IllegalArgumentException if its brackets are too deep, or it folds the case of rare letters */
    static PatternCost read(String pattern) {
        return new PatternReader(pattern).alternatives(0);
    }

    private PatternCost alternatives(int depth) {
        if (depth > MAX_BRACKET_DEPTH) {
            throw new IllegalArgumentException("its brackets are nested more than " + MAX_BRACKET_DEPTH + " deep");
        }
        List<PatternCost> branches = new ArrayList<>();
        do {
            branches.add(sequence(depth));
        } while (skip("|"));
        return PatternCost.anyOf(branches);
    }

    /** Flags and an empty quotation add no item: a repeat behind them belongs to the item before. */
    private PatternCost sequence(int depth) {
        Sequence items = new Sequence();
        while (at < text.length() && !sees("|") && !(depth > 0 && sees(")"))) {
            if (skip("*") || skip("+") || skip("?")) {
                int min = text.charAt(at - 1) == '+' ? 1 : 0;
                items.repeat(min, min);
                skip("?");
            } else if (sees("{") && skip(COUNTS)) {
                double min = Double.parseDouble(token.group(1));
                items.repeat(min, token.group(2) == null ? min : Double.parseDouble(token.group(2)));
                skip("?");
            } else if (sees("(")) {
                brackets(items, depth);
            } else if (skip("\\Q")) {
                while (at < text.length() && !skip("\\E")) {
                    items.add(PatternCost.character(sizeOf(next())));
                }
            } else {
                items.add(atom());
            }
        }
        return items.cost();
    }

    private void brackets(Sequence items, int depth) {
        boolean isAssertion = skip(LOOKAROUND);
        if (!isAssertion && skip(FLAGS)) {
            foldsCase |= token.group(1).contains("i");
            if (token.group(2).equals(")")) {
                return;
            }
        } else if (!isAssertion && !skip(NAME)) {
            at++;
        }
        items.add(alternatives(depth + 1).inBrackets(isAssertion));
        skip(")");
    }

    private PatternCost atom() {
        if (skip("^") || skip("$")) {
            return PatternCost.ASSERTION;
        }
        if (seesEscape(ASSERTION_ESCAPES)) {
            at += 2;
            return PatternCost.ASSERTION;
        }
        return PatternCost.character(skip("[") ? classSize() : characterSize());
    }

    /** A class ends at the first bracket that is not its first character, escaped, or the end of a named class. */
    private double classSize() {
        double size = 1;
        skip("^");
        do {
            if (!(sees("[:") && skip(NAMED_CLASS))) {
                boolean mayBeginRange = !seesEscape(CLASS_ESCAPES);
                size += characterSize() - 1;
                if (mayBeginRange && !sees("-]") && skip("-")) {
                    size += characterSize() - 1;
                }
            }
        } while (at < text.length() && !skip("]"));
        return size;
    }

    private double characterSize() {
        if (sees("\\") && skip(TABLE)) {
            return TABLE_SIZE;
        }
        if (sees("\\") && skip(CODE)) {
            return sizeOf(Integer.parseInt(token.group(token.group(1) == null ? 2 : 1), 16));
        }
        skip("\\");
        return at < text.length() ? sizeOf(next()) : 1;
    }

    private double sizeOf(int codePoint) {
        if (foldsCase && codePoint >= FIRST_WITHOUT_FOLDING) {
            throw new IllegalArgumentException("it ignores case, and has characters above U+0FFF");
        }
        return foldsCase && codePoint > Byte.MAX_VALUE ? TABLE_SIZE : 1;
    }

    private int next() {
        int codePoint = text.codePointAt(at);
        at += Character.charCount(codePoint);
        return codePoint;
    }

    private boolean sees(String start) {
        return text.startsWith(start, at);
    }

    private boolean seesEscape(String letters) {
        return sees("\\") && at + 1 < text.length() && letters.indexOf(text.charAt(at + 1)) >= 0;
    }

    private boolean skip(String start) {
        boolean isThere = sees(start);
        at += isThere ? start.length() : 0;
        return isThere;
    }

    /** Leaves the groups in {@link #token}. */
    private boolean skip(Pattern start) {
        boolean isThere = token.usePattern(start).region(at, text.length()).lookingAt();
        at = isThere ? token.end() : at;
        return isThere;
    }

    /** Items in a row, of which the last may still be repeated. */
    private static final class Sequence {
        private PatternCost before = PatternCost.NOTHING;
        private PatternCost last = PatternCost.NOTHING;

        void add(PatternCost item) {
            before = cost();
            last = item;
        }

        void repeat(double min, double max) {
            last = last.repeated(min, max);
        }

        PatternCost cost() {
            return before.then(last);
        }
    }
}
