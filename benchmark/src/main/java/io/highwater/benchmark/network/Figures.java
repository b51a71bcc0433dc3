package io.highwater.benchmark.network;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What one fault has cost on one cluster.
 *
 * @param failed the writes that ended with an error
 * @param otherCores what other programs took meanwhile
 */
public record Figures(
        long quickWaitMs,
        long defaultWaitMs,
        long readerDelayMs,
        long leaderChanges,
        long lostWithAcksOne,
        long lostWithAcksAll,
        long failed,
        double otherCores) {
    /** The titles of {@link #cells}. */
    static final List<String> TITLES = List.of(
            "Quick writer, s", "Default writer, s", "Reader, s", "Leader changes", "Lost, acks=1", "Lost, acks=all");

    private static final String FORMAT = "(\\d+ ){7}\\d+\\.\\d+";

    /** Throws {@link IllegalArgumentException} unless the text is from {@link #text}. */
    static Figures parse(String text) {
        if (!text.matches(FORMAT)) {
            throw new IllegalArgumentException("'" + text + "' is not seven counts and a load");
        }
        String[] words = text.split(" ", -1);
        long[] counts = Stream.of(words).limit(7).mapToLong(Long::parseLong).toArray();
        double load = Double.parseDouble(words[7]);
        return new Figures(counts[0], counts[1], counts[2], counts[3], counts[4], counts[5], counts[6], load);
    }

    String text() {
        return String.format(
                Locale.ROOT,
                "%d %d %d %d %d %d %d %.2f",
                quickWaitMs,
                defaultWaitMs,
                readerDelayMs,
                leaderChanges,
                lostWithAcksOne,
                lostWithAcksAll,
                failed,
                otherCores);
    }

    List<String> cells() {
        return List.of(
                seconds(quickWaitMs),
                seconds(defaultWaitMs),
                seconds(readerDelayMs),
                Long.toString(leaderChanges),
                Long.toString(lostWithAcksOne),
                Long.toString(lostWithAcksAll));
    }

    public String summary() {
        return String.format(
                Locale.ROOT,
                "quick writer %s s, default writer %s s, reader %s s, %d leader changes, lost %d with acks=1"
                        + " and %d with acks=all%s; other load %.2f cores",
                seconds(quickWaitMs),
                seconds(defaultWaitMs),
                seconds(readerDelayMs),
                leaderChanges,
                lostWithAcksOne,
                lostWithAcksAll,
                failed == 0 ? "" : ", " + failed + " writes FAILED",
                otherCores);
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f", ms / 1e3);
    }
}
