package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.console.records.RecordQuery.Matching;
import io.highwater.storage.validation.RecordPreview.Excerpt;
import io.highwater.storage.validation.RecordPreview.Part;
import io.highwater.storage.validation.RecordPreviews.Finder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a text that was copied from the page or a log, with what they have put around a part: space, quotes, a note, or
 * the name of its header. Immutable.
 */
final class PastedFinder implements Finder {
    private static final String SPACE = "[\\s\\p{Z}\\p{Cf}]";
    private static final Pattern MARGINS =
            Pattern.compile("^" + SPACE + "+|(… \\([\\d.,]+ \\w+ in all\\))?" + SPACE + "*$");
    private static final Pattern PUNCTUATION = Pattern.compile("^[\"'`“‘(\\[]+|[\"'`”’)\\],;.]+$");
    private static final Pattern AFTER_NOTE =
            Pattern.compile("(?s)((?:(?:number|schema id| or schema id) -?\\d++)+)[\\s·]*+(.+)");
    private static final Pattern ROW_OF_HEX =
            Pattern.compile("(?s)^[\\da-f]{4,5} {2}([\\da-f]{2}(?: [\\da-f]{2}){0,15}) {2}.*");

    /** A name can have these signs too, so the first ones are all tried. */
    private static final Pattern END_OF_NAME = Pattern.compile("[:=]");

    private static final int MAX_NAMES = 4;

    /** A name and a value, each with or without quotes. */
    private static final Pattern FIELD = Pattern.compile("(\"?)([^\"\\s:=]+)\\1\\s*[:=]\\s*(\"?)([^\"]+)\\3");

    private final List<Finder> readings;
    private final List<Header> headers;
    private final boolean ignoresCase;

    @SuppressWarnings("ArrayRecordComponent")
    private record Header(byte[] name, Finder value) {}

    PastedFinder(String pasted, Matching matching) {
        String text = trimmed(pasted).isEmpty() ? pasted : trimmed(pasted);
        ignoresCase = matching == Matching.SHOWN_IN_ANY_CASE;
        readings = withFields(text, matching);
        headers = END_OF_NAME
                .matcher(text)
                .results()
                .limit(MAX_NAMES)
                .map(sign -> new Header(
                        bare(trimmed(text.substring(0, sign.start()))).getBytes(UTF_8),
                        new PastedFinder(Stream.concat(
                                        ofValue(trimmed(text.substring(sign.end())), matching), readings.stream())
                                .toList())))
                .filter(header -> header.name.length > 0)
                .toList();
    }

    private PastedFinder(List<Finder> readings) {
        this.readings = readings;
        this.headers = List.of();
        this.ignoresCase = false;
    }

    @Override
    public boolean mayFind(byte[] window, int length) {
        for (int i = 0; i < readings.size(); i++) {
            if (readings.get(i).mayFind(window, length)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Optional<Excerpt> find(Part part, byte[] window, int length) {
        for (Finder reading : readings) {
            Optional<Excerpt> found = reading.find(part, window, length);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    @Override
    public Finder afterName(byte[] window, int length) {
        for (int i = headers.size() - 1; i >= 0; i--) {
            if (endsWith(window, length, headers.get(i).name)) {
                return headers.get(i).value;
            }
        }
        return this;
    }

    private boolean endsWith(byte[] window, int length, byte[] name) {
        boolean isSame = name.length <= length;
        for (int i = 0; isSame && i < name.length; i++) {
            int stored = window[length - name.length + i];
            isSame = stored == name[i]
                    || (ignoresCase
                            && stored > 0
                            && name[i] > 0
                            && Character.toLowerCase(stored) == Character.toLowerCase(name[i]));
        }
        return isSame;
    }

    /** In JSON, {@code id: 4711} is a whole field, and {@code "id": 4711} is not the beginning of 47110. */
    private static List<Finder> withFields(String text, Matching matching) {
        Matcher field = FIELD.matcher(text);
        if (!field.matches()) {
            return readings(text, matching);
        }
        String name = '"' + field.group(2) + "\":";
        String value = field.group(4);
        boolean isBeginning = !field.group(1).isEmpty() && value.matches("-?[\\d.]+");
        return Stream.concat(
                        Stream.of('"' + value + '"', value + ",", value + "}")
                                .limit(field.group(3).isEmpty() ? 3 : 1)
                                .<Finder>map(whole -> new Where(
                                        new PartFinder(name + whole, matching),
                                        (part, found) -> PartText.beginsAsJson(part))),
                        readings(text, matching).stream()
                                .map(each -> isBeginning
                                        ? new Where(each, (part, found) -> !PartText.beginsAsJson(part))
                                        : each))
                .toList();
    }

    private static List<Finder> readings(String text, Matching matching) {
        List<Finder> all = new ArrayList<>(List.of(new PartFinder(text, matching)));
        String bare = bare(text);
        if (!bare.isEmpty() && !bare.equals(text)) { // "42" is not 1420
            all.add(new Where(new PartFinder(bare, matching), (part, found) -> isWhole(found)));
            all.add(new PartFinder('"' + bare + '"', matching)); // also behind a longer string that contains it
        }
        Matcher noted = AFTER_NOTE.matcher(text);
        if (noted.matches()) {
            String note = noted.group(1);
            String rest = ROW_OF_HEX.matcher(noted.group(2)).replaceFirst("$1");
            all.add(new Where(
                    new PartFinder(rest, matching),
                    (part, found) -> PartText.note(part).endsWith(note)));
        }
        Matcher row = ROW_OF_HEX.matcher(text);
        if (row.matches()) {
            all.add(new Where(new PartFinder(row.group(1), matching), (part, found) -> PartText.isBinary(part)));
        }
        return all;
    }

    /** Behind its name, the text is the beginning of the value, or the number that the value spells. */
    private static Stream<Finder> ofValue(String text, Matching matching) {
        Stream<Finder> readings = readings(text, matching).stream()
                .map(each -> new Where(
                        each,
                        (part, found) -> found.before().isBlank()
                                || (PartText.isBinary(part) && found.before().equals("number "))));
        return switch (text) {
            case "" -> Stream.of(new OfSize(-1, Integer.MAX_VALUE));
            case "(null)", "null", "NULL" -> Stream.concat(Stream.of(new OfSize(-1, -1)), readings);
            case "(empty)" -> Stream.concat(Stream.of(new OfSize(0, 0)), readings);
            default -> readings;
        };
    }

    /** Whether it is all of a part, or of a string in it. */
    private static boolean isWhole(Excerpt found) {
        return (found.before().isEmpty() && found.after().isEmpty())
                || (found.before().endsWith("\"") && found.after().startsWith("\""));
    }

    private static String trimmed(String text) {
        return MARGINS.matcher(text).replaceAll("");
    }

    private static String bare(String text) {
        return PUNCTUATION.matcher(text).replaceAll("");
    }

    /** A match counts only on a condition. */
    private record Where(Finder finder, BiPredicate<Part, Excerpt> counts) implements Finder {
        @Override
        public boolean mayFind(byte[] window, int length) {
            return finder.mayFind(window, length);
        }

        @Override
        public Optional<Excerpt> find(Part part, byte[] window, int length) {
            return finder.find(part, window, length).filter(found -> counts.test(part, found));
        }
    }

    /** Any part of such a size, which is -1 for null. */
    private record OfSize(int minBytes, int maxBytes) implements Finder {
        @Override
        public boolean mayFind(byte[] window, int length) {
            return true;
        }

        @Override
        public Optional<Excerpt> find(Part part, byte[] window, int length) {
            return Optional.of(new Excerpt("", "", ""))
                    .filter(found -> part.sizeBytes() >= minBytes && part.sizeBytes() <= maxBytes);
        }
    }
}
