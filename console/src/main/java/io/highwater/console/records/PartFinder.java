package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.console.records.FoldedText.Spacing;
import io.highwater.console.records.RecordQuery.Matching;
import io.highwater.storage.validation.RecordPreview.Excerpt;
import io.highwater.storage.validation.RecordPreview.Part;
import io.highwater.storage.validation.RecordPreviews;
import java.nio.ByteBuffer;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether a part of a record has the text of a search: as it is stored, or as {@link PartText} shows it. */
final class PartFinder implements RecordPreviews.Finder {
    /** Of the text on each side of a match. */
    private static final int CONTEXT_CHARS = 120;

    private static final Pattern PIECE_OF_HEX = Pattern.compile("(?i)[\\da-f ]+");

    /** Bytes as other tools write them, such as a UUID. Fewer digits are more likely a decimal number. */
    private static final Pattern OTHER_HEX = Pattern.compile("(?i)0x([\\da-f]{2})+|([\\da-f]{2}[-:]?){4,}");

    private final boolean isAsShown;
    private final boolean ignoresCase;
    private final QuickLook look;
    private final Spellings inText;
    private final Spellings inJson;
    private final Spellings inHex;

    /** The forms in which the text may stand in one kind of part. */
    private record Spellings(Spacing spacing, List<TextFinder> finders) {}

    PartFinder(String text, Matching matching) {
        isAsShown = matching != Matching.STORED;
        ignoresCase = matching == Matching.SHOWN_IN_ANY_CASE;
        look = new QuickLook(text, matching);
        List<String> typed = isAsShown
                ? List.of(
                        text,
                        Normalizer.normalize(text, Normalizer.Form.NFC),
                        Normalizer.normalize(text, Normalizer.Form.NFD))
                : List.of(text);
        inText = spellings(isAsShown ? Spacing.RUNS : Spacing.EXACT, typed.stream());
        inJson = spellings(
                Spacing.JSON,
                typed.stream()
                        .flatMap(each -> Stream.of(each, PartText.respelled(each), PartText.inJson(each)))
                        // Whether a joiner is escaped depends on its neighbours, which the text may lack.
                        .flatMap(each -> Stream.of(PartText.visible(each), each)));
        inHex = spellings(Spacing.RUNS, asHex(text));
    }

    @Override
    public boolean mayFind(byte[] window, int length) {
        return look.mayMatch(window, length);
    }

    @Override
    public Optional<Excerpt> find(Part part, byte[] window, int length) {
        String stored = new String(window, 0, length, UTF_8);
        Optional<Excerpt> found = PartText.beginsAsJson(part)
                ? find(inJson, json(part, window, length)).or(() -> find(inText, stored))
                : find(inText, stored);
        if (found.isPresent() || !isAsShown) {
            return found;
        }
        if (PartText.isBinary(part)) {
            return find(inText, PartText.note(part))
                    .or(() -> inHex.finders.isEmpty() ? Optional.empty() : find(inHex, PartText.hex(window, length)));
        }
        String shown = PartText.visible(PartText.decoded(ByteBuffer.wrap(window, 0, length), true));
        return shown.equals(stored) ? Optional.empty() : find(inText, shown);
    }

    /** Without the id of its schema. What that cuts from a later window was in the one before. */
    private static String json(Part part, byte[] window, int length) {
        int begin = PartText.bytesBeforeJson(part);
        return PartText.visible(PartText.respelled(new String(window, begin, length - begin, UTF_8)));
    }

    private Optional<Excerpt> find(Spellings wanted, String text) {
        FoldedText folded = new FoldedText(text, wanted.spacing, ignoresCase);
        String searched = folded.text();
        for (TextFinder finder : wanted.finders) {
            int index = finder.indexIn(searched);
            if (index >= 0) {
                int end = text.offsetByCodePoints(folded.placeOf(index + finder.length() - 1), 1);
                return Optional.of(excerpt(text, folded.placeOf(index), end));
            }
        }
        return Optional.empty();
    }

    private static Excerpt excerpt(String text, int begin, int end) {
        int last = Math.min(end, begin + 2 * RecordQuery.MAX_TEXT_CHARS); // a run of spaces can be long
        return new Excerpt(
                piece(text, begin - CONTEXT_CHARS, begin),
                piece(text, begin, last),
                piece(text, last, last + CONTEXT_CHARS));
    }

    private static String piece(String text, int begin, int end) {
        return PartText.visible(text.substring(boundary(text, begin), boundary(text, end)));
    }

    /** The nearest place in the text that splits no character. */
    private static int boundary(String text, int wanted) {
        int at = Math.max(0, Math.min(wanted, text.length()));
        return at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at + 1 : at;
    }

    private Spellings spellings(Spacing spacing, Stream<String> forms) {
        return new Spellings(
                spacing,
                forms.map(each -> new FoldedText(each, spacing, ignoresCase).text())
                        .distinct()
                        .map(TextFinder::new)
                        .toList());
    }

    private static Stream<String> asHex(String text) {
        if (OTHER_HEX.matcher(text).matches()) {
            byte[] bytes = HexFormat.of().parseHex(text.replaceAll("(?i)^0x|[-:]", ""));
            return Stream.of(PartText.hex(bytes, bytes.length));
        }
        return PIECE_OF_HEX.matcher(text).matches() ? Stream.of(text) : Stream.empty();
    }
}
