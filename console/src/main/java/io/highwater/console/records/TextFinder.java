package io.highwater.console.records;

/** Finds a text in linear time (Knuth, Morris and Pratt), which {@link String#indexOf} does not promise. Immutable. */
final class TextFinder {
    private final String text;

    /** For each number of matched characters, how many still match if the next one does not. */
    private final int[] fallbacks;

    TextFinder(String text) {
        this.text = text;
        this.fallbacks = new int[text.length() + 1];
        for (int i = 1; i < text.length(); i++) {
            fallbacks[i + 1] = after(fallbacks[i], text.charAt(i));
        }
    }

    int length() {
        return text.length();
    }

    /** Where the first match begins; -1 if there is none. */
    int indexIn(String input) {
        int matched = 0;
        int at = 0;
        while (matched < text.length() && at < input.length()) {
            matched = after(matched, input.charAt(at++));
        }
        return matched == text.length() ? at - matched : -1;
    }

    private int after(int matchedBefore, char next) {
        int length = matchedBefore;
        while (length > 0 && text.charAt(length) != next) {
            length = fallbacks[length];
        }
        return text.charAt(length) == next ? length + 1 : 0;
    }
}
