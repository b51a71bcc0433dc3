package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.console.records.RecordQuery.Matching;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Rules out most parts in one pass, before {@link PartFinder} decodes them. Bytes that are shown as they are stored can
 * only match if they have the longest word of the text. Immutable. Hot.
 */
final class QuickLook {
    /** The comparison begins again at each byte, so the word is short. */
    private static final int MAX_WORD_BYTES = 16;

    /** Makes an ASCII letter lower case. Other bytes only become alike. */
    private static final int LOWER = 0x20;

    private static final byte BEGINS_WORD = 1;
    private static final byte NEEDS_DECODING = 2;

    private final byte[] word;

    /** By the value of a byte. */
    private final byte[] kinds = new byte[256];

    QuickLook(String text, Matching matching) {
        String spaced = new FoldedText(text, FoldedText.Spacing.JSON, matching == Matching.SHOWN_IN_ANY_CASE).text();
        byte[] longest = Stream.of(spaced.split(" ", -1))
                .filter(each -> !text.contains("\\")) // an escape may stand for anything
                .map(each -> each.getBytes(UTF_8))
                .max(Comparator.comparingInt(each -> each.length))
                .orElse(new byte[0]);
        word = Arrays.copyOf(longest, Math.min(longest.length, MAX_WORD_BYTES));
        for (int value = 0; value < kinds.length; value++) {
            boolean isPlain = (value >= ' ' && value <= '~') || value == '\n' || value == '\r' || value == '\t';
            if (word.length == 0 || value == '\\' || (!isPlain && matching != Matching.STORED)) {
                kinds[value] = NEEDS_DECODING;
            } else if (((byte) value | LOWER) == (word[0] | LOWER)) {
                kinds[value] = BEGINS_WORD;
            }
        }
    }

    boolean mayMatch(byte[] bytes, int length) {
        for (int at = 0; at < length; at++) {
            byte kind = kinds[bytes[at] & 0xff];
            if (kind != 0 && (kind == NEEDS_DECODING || (at + word.length <= length && hasWord(bytes, at)))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasWord(byte[] bytes, int at) {
        for (int i = 1; i < word.length; i++) {
            if ((bytes[at + i] | LOWER) != (word[i] | LOWER)) {
                return false;
            }
        }
        return true;
    }
}
