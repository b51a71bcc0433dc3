package io.highwater.broker.config;

import java.util.Optional;
import java.util.stream.Stream;

/** Finds the name that is meant by one with a typing error. */
public final class SimilarName {
    /** No known name is half as long. */
    private static final int MAX_CHARS = 250;

    private static final int TOO_MANY = Integer.MAX_VALUE;

    private final String name;

    /** For each beginning of the name, its distance to the letters of a candidate that are compared so far. */
    private final int[] distances;

    private SimilarName(String name) {
        this.name = name;
        this.distances = new int[name.length() + 1];
    }

    /** The most similar of the known names, if at most a quarter of its letters differ. */
    public static Optional<String> among(Stream<String> known, String name) {
        if (name.length() > MAX_CHARS) {
            return Optional.empty();
        }
        SimilarName search = new SimilarName(name);
        Optional<String> nearest = Optional.empty();
        int fewest = TOO_MANY;
        for (String candidate : (Iterable<String>) known::iterator) {
            int distance = search.distanceTo(candidate, Math.max(2, candidate.length() / 4));
            if (distance < fewest) {
                fewest = distance;
                nearest = Optional.of(candidate);
            }
        }
        return nearest;
    }

    /** Letters to insert, delete or replace to get from one word to the other; {@link #TOO_MANY} above the limit. */
    private int distanceTo(String candidate, int limit) {
        if (Math.abs(candidate.length() - name.length()) > limit) {
            return TOO_MANY;
        }
        for (int j = 0; j < distances.length; j++) {
            distances[j] = j;
        }
        for (int i = 0; i < candidate.length(); i++) {
            int diagonal = distances[0]++;
            for (int j = 1; j < distances.length; j++) {
                int replaced = diagonal + (candidate.charAt(i) == name.charAt(j - 1) ? 0 : 1);
                diagonal = distances[j];
                distances[j] = Math.min(replaced, Math.min(distances[j], distances[j - 1]) + 1);
            }
        }
        return distances[name.length()] > limit ? TOO_MANY : distances[name.length()];
    }
}
