package io.highwater.console.records;

import java.util.Arrays;

/** A text without the differences that a search ignores, and the place in the original of each of its characters. */
final class FoldedText {
    private static final String JSON_SIGNS = "{}[],:";

    /** What counts of white space. */
    enum Spacing {
        EXACT,
        /** Any run of it is one space. */
        RUNS,
        /** The same, and each bracket, comma and colon has one on both sides, as if the writer had put them there. */
        JSON
    }

    private final StringBuilder text = new StringBuilder();
    private int[] places;

    FoldedText(String original, Spacing spacing, boolean ignoresCase) {
        places = new int[original.length() + 1];
        for (int at = 0; at < original.length(); at = original.offsetByCodePoints(at, 1)) {
            int each = original.codePointAt(at);
            if (spacing != Spacing.EXACT && isSpace(each)) {
                addSpace(at);
            } else if (spacing == Spacing.JSON && isJsonSign(each)) {
                addSpace(at);
                add(each, at);
                addSpace(at);
            } else {
                add(ignoresCase ? Character.toLowerCase(Character.toUpperCase(each)) : each, at);
            }
        }
    }

    static boolean isSpace(int character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character);
    }

    static boolean isJsonSign(int character) {
        return JSON_SIGNS.indexOf(character) >= 0;
    }

    String text() {
        return text.toString();
    }

    int placeOf(int index) {
        return places[index];
    }

    private void addSpace(int place) {
        if (text.isEmpty() || text.charAt(text.length() - 1) != ' ') {
            add(' ', place);
        }
    }

    private void add(int character, int place) {
        int index = text.length();
        text.appendCodePoint(character);
        if (text.length() > places.length) {
            places = Arrays.copyOf(places, 2 * text.length());
        }
        Arrays.fill(places, index, text.length(), place);
    }
}
