package io.highwater.benchmark.network;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.stream.Stream;

/**
 * One run of an {@link Outage}.
 *
 * @param leaderChanged whether a partition had another leader in the end
 * @param damages one for each of {@link Outage#clients}
 */
public record OutageFigures(boolean leaderChanged, List<Damage> damages) {
    private static final String FORMAT = "(changed|kept)( \\d{1,9}(/\\d{1,9}){3})+";

    /** Throws {@link IllegalArgumentException} unless the text is from {@link #text}. */
    static OutageFigures parse(String text) {
        if (!text.matches(FORMAT)) {
            throw new IllegalArgumentException("'" + text + "' is not 'changed' or 'kept', and four counts a producer");
        }
        return new OutageFigures(
                text.startsWith("changed"),
                Stream.of(text.split(" ", -1))
                        .skip(1)
                        .map(word -> Stream.of(word.split("/", -1))
                                .mapToInt(Integer::parseInt)
                                .toArray())
                        .map(counts -> new Damage(counts[0], counts[1], counts[2], counts[3]))
                        .toList());
    }

    public String text() {
        return (leaderChanged ? "changed " : "kept ")
                + damages.stream()
                        .map(damage ->
                                damage.counts().stream().map(String::valueOf).collect(joining("/")))
                        .collect(joining(" "));
    }
}
