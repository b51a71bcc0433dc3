package io.highwater.text;

import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** How messages write durations, lists and the text of clients. */
public final class Phrases {
    /** Longer text of a client is cut. */
    public static final int MAX_CHARS = 200;

    private static final int MAX_LISTED = 3;
    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB");

    private Phrases() {}

    /** Text of a client in quotes, on one line, with nothing that a terminal would act on. */
    public static String quoted(String text) {
        return '"' + printable(cut(text).replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }

    /** Replaces control characters, and those that break or reorder a line, by their numbers, as JSON writes them. */
    public static String printable(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            switch (Character.getType(each)) {
                case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                    safe.append("\\u").append(HexFormat.of().toHexDigits(each));
                default -> safe.append(each);
            }
        }
        return safe.toString();
    }

    /** At most {@link #MAX_CHARS} characters. */
    public static String cut(String text) {
        if (text.length() <= MAX_CHARS) {
            return text;
        }
        int end = MAX_CHARS - "...".length();
        return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + "...";
    }

    /** "850 ms", "3.2 s", "4 min", "2 h", "3 days". */
    public static String duration(long ms) {
        if (ms < 1_000) {
            return Math.max(0, ms) + " ms";
        }
        if (ms < 10_000 && ms % 1_000 >= 100) {
            return ms / 1_000 + "." + ms % 1_000 / 100 + " s";
        }
        if (ms < 120_000) {
            return ms / 1_000 + " s";
        }
        if (ms < 7_200_000) {
            return ms / 60_000 + " min";
        }
        return ms < 172_800_000 ? ms / 3_600_000 + " h" : ms / 86_400_000 + " days";
    }

    /** "a", "a and b", "a, b, c and 7 more". */
    public static String list(Collection<String> items) {
        List<String> first = items.stream().limit(MAX_LISTED).toList();
        if (items.size() > MAX_LISTED) {
            return String.join(", ", first) + " and " + (items.size() - MAX_LISTED) + " more";
        }
        int last = first.size() - 1;
        return last < 1
                ? String.join("", first)
                : String.join(", ", first.subList(0, last)) + " and " + first.get(last);
    }

    /** Such as {@code 1.5 MiB}. */
    public static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        double value = bytes / 1024.0;
        int unit = 0;
        for (; value >= 1024 && unit < UNITS.size() - 1; unit++) {
            value /= 1024;
        }
        return String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
    }
}
