package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.storage.validation.RecordPreview.Part;
import io.highwater.storage.validation.RecordPreviews;
import java.lang.Character.UnicodeScript;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * How the page shows a key, a value or a header. The search matches the same text. Only the first bytes decide the kind
 * of a part, so that its preview and its whole agree. Pure.
 */
final class PartText {
    private static final int ESCAPE = 0x1b;

    /** A schema registry's serializer writes a zero byte and the id. */
    private static final int SCHEMA_FRAME_BYTES = 5;

    private static final Pattern JSON_START =
            Pattern.compile("(?s)(\\x00.{4}|\\xef\\xbb\\xbf)?\\s*(\"|\\{\\s*(\"|}|$)|\\[\\s*([-\\d\"{\\[\\]tfn]|$))");

    /** JSON has a short escape for each of these, with the letter at the same place. */
    private static final String SHORTENED = "\"\\\b\f\n\r\t";

    private static final String LETTERS = "\"\\bfnrt";
    private static final int LONG_ESCAPE_CHARS = 6;

    private static final int FIRST_RIGHT_TO_LEFT = 0x590;
    private static final int BYTE_ORDER_MARK = 0xfeff;
    private static final String DIRECTION_MARKS = "\u200e\u200f\u061c";

    /** In these, a character that cannot be seen is not spelling, but a reason why two keys differ. */
    private static final Set<UnicodeScript> UNSHAPED = EnumSet.of(
            UnicodeScript.COMMON,
            UnicodeScript.LATIN,
            UnicodeScript.GREEK,
            UnicodeScript.CYRILLIC,
            UnicodeScript.HAN,
            UnicodeScript.HIRAGANA,
            UnicodeScript.KATAKANA,
            UnicodeScript.HANGUL);

    private PartText() {}

    /** Whether it is not UTF-8, or has control characters that texts do not have. */
    static boolean isBinary(Part part) {
        ByteBuffer head = head(part);
        CharBuffer text = CharBuffer.allocate(head.remaining());
        return UTF_8.newDecoder()
                        .decode(head, text, head.remaining() == part.sizeBytes())
                        .isError()
                || text.flip().chars().anyMatch(each -> each < ' ' && each != ESCAPE && !isLayout(each));
    }

    static boolean beginsAsJson(Part part) {
        return JSON_START.matcher(ISO_8859_1.decode(head(part))).lookingAt();
    }

    /** How many bytes of a schema's id stand before an object or array of JSON; 0 for all other parts. */
    static int bytesBeforeJson(Part part) {
        ByteBuffer head = head(part);
        if (head.limit() < SCHEMA_FRAME_BYTES + "{}".length()
                || head.get(0) != 0
                || head.getInt(1) <= 0
                || part.sizeBytes() == Long.BYTES) {
            return 0;
        }
        Part rest = new Part(head.position(SCHEMA_FRAME_BYTES).slice(), part.sizeBytes() - SCHEMA_FRAME_BYTES);
        // In Avro, a quote or a space is the length of a string.
        return "{[".indexOf(rest.start().get(0)) >= 0 && beginsAsJson(rest) && !isBinary(rest) ? SCHEMA_FRAME_BYTES : 0;
    }

    /** What binary data may mean: the number that they spell, or their schema. Empty if neither. */
    static String note(Part part) {
        ByteBuffer head = head(part);
        StringJoiner note = new StringJoiner(" or ");
        if (part.sizeBytes() == Integer.BYTES || part.sizeBytes() == Long.BYTES) {
            note.add("number " + (part.sizeBytes() == Long.BYTES ? head.getLong(0) : head.getInt(0)));
        }
        if (part.sizeBytes() >= SCHEMA_FRAME_BYTES && head.get(0) == 0 && head.getInt(1) > 0) {
            note.add("schema id " + head.getInt(1));
        }
        return note.toString();
    }

    static String hex(byte[] bytes, int length) {
        return HexFormat.ofDelimiter(" ").formatHex(bytes, 0, length);
    }

    /** As UTF-8, with other bytes as {@code \xff}. A character that a cut has split is left out. */
    static String decoded(ByteBuffer source, boolean isCut) {
        ByteBuffer bytes = source.duplicate();
        CharBuffer text = CharBuffer.allocate(bytes.remaining() * "\\xff".length());
        CharsetDecoder decoder = UTF_8.newDecoder();
        while (decoder.decode(bytes, text, !isCut).isError()) {
            text.put("\\x").put(HexFormat.of().toHexDigits(bytes.get()));
        }
        return text.flip().toString();
    }

    /**
     * Keeps line breaks, tabs and what a script or an emoji needs for its spelling. Writes other characters that cannot be
     * seen by their numbers, as JSON does.
     */
    static String visible(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        boolean keepsMarks = DIRECTION_MARKS.chars().anyMatch(mark -> text.indexOf(mark) >= 0)
                && text.chars().anyMatch(PartText::isRightToLeft);
        int previous = ' ';
        for (int at = 0; at < text.length(); ) {
            int each = text.codePointAt(at);
            at += Character.charCount(each);
            if (isLayout(each) || !isInvisible(each)) {
                shown.appendCodePoint(each);
                previous = each;
            } else if ((keepsMarks && DIRECTION_MARKS.indexOf(each) >= 0)
                    || (maySpell(each)
                            && (isShaped(previous) || (at < text.length() && isShaped(text.codePointAt(at)))))) {
                shown.appendCodePoint(each);
            } else {
                for (char unit : Character.toChars(each)) {
                    shown.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
                previous = ' ';
            }
        }
        return shown.toString();
    }

    /** JSON, or a piece of it, with only the escapes that it needs. So all writers' spellings become one. */
    static String respelled(String json) {
        StringBuilder plain = new StringBuilder(json.length());
        int at = 0;
        for (int slash = json.indexOf('\\'); slash >= 0 && slash + 1 < json.length(); slash = json.indexOf('\\', at)) {
            plain.append(json, at, slash);
            char kind = json.charAt(slash + 1);
            at = slash + LONG_ESCAPE_CHARS;
            if (kind == 'u' && at <= json.length() && isHex(json.substring(slash + 2, at))) {
                appendInJson((char) HexFormat.fromHexDigits(json, slash + 2, at), plain);
            } else {
                at = slash + 2;
                plain.append(json, kind == '/' ? slash + 1 : slash, at);
            }
        }
        return plain.append(json, at, json.length()).toString();
    }

    /** A text as it stands between the quotes of a JSON string. */
    static String inJson(String text) {
        StringBuilder escaped = new StringBuilder();
        text.chars().forEach(each -> appendInJson((char) each, escaped));
        return escaped.toString();
    }

    private static void appendInJson(char each, StringBuilder json) {
        int shortened = SHORTENED.indexOf(each);
        if (shortened < 0) {
            json.append(each);
        } else {
            json.append('\\').append(LETTERS.charAt(shortened));
        }
    }

    private static boolean isHex(String digits) {
        return digits.chars().allMatch(HexFormat::isHexDigit);
    }

    private static boolean isLayout(int character) {
        return character == '\n' || character == '\r' || character == '\t';
    }

    /** A joiner, for example. Not what changes the direction of the text after it. */
    private static boolean maySpell(int character) {
        return Character.getType(character) == Character.FORMAT
                && character != BYTE_ORDER_MARK
                && DIRECTION_MARKS.indexOf(character) < 0
                && Character.getDirectionality(character) < Character.DIRECTIONALITY_LEFT_TO_RIGHT_EMBEDDING;
    }

    /** Whether it is an emoji, or of a script in which joiners belong to the spelling. */
    private static boolean isShaped(int character) {
        if (character < FIRST_RIGHT_TO_LEFT || isInvisible(character)) {
            return false;
        }
        int type = Character.getType(character);
        return type == Character.OTHER_SYMBOL
                || type == Character.MODIFIER_SYMBOL
                || !UNSHAPED.contains(UnicodeScript.of(character));
    }

    private static boolean isRightToLeft(int character) {
        if (character < FIRST_RIGHT_TO_LEFT || !Character.isLetter(character)) {
            return false;
        }
        byte direction = Character.getDirectionality(character);
        return direction == Character.DIRECTIONALITY_RIGHT_TO_LEFT
                || direction == Character.DIRECTIONALITY_RIGHT_TO_LEFT_ARABIC;
    }

    private static boolean isInvisible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            default -> false;
        };
    }

    private static ByteBuffer head(Part part) {
        return part.start().slice(0, Math.min(part.start().limit(), RecordPreviews.MIN_KEPT_BYTES));
    }
}
