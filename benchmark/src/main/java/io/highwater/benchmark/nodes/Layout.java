package io.highwater.benchmark.nodes;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Where the three controllers of a {@link RoutedCluster} run. */
public enum Layout {
    COMBINED,
    SEPARATE;

    public static final List<Integer> BROKERS = List.of(1, 2, 3);

    public List<Integer> controllers() {
        return this == COMBINED ? BROKERS : List.of(4, 5, 6);
    }

    public List<Integer> nodes() {
        return Stream.concat(BROKERS.stream(), controllers().stream())
                .distinct()
                .toList();
    }

    /** Its name on the command line. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
