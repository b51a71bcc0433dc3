package io.highwater.broker.interleaving;

import io.highwater.broker.interleaving.schedule.Stop;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Each is a system property, such as {@code -Dinterleavings.first=compact}. The seed is {@code -Dseed}.
 *
 * @param scenario a pattern for its name
 * @param first a pattern for the operation that is stopped first
 * @param second a pattern for the other one
 * @param places a pattern for the places of stops
 * @param share the part of the stops that is tried, where 1 is the whole sweep; without it, a few of each pair
 * @param visits at how many visits of a place a thread is stopped, spread from the first to the last
 * @param stops the stops of a single run, as a failure prints them; that run also prints the node's log
 */
record SweepOptions(
        String scenario,
        String first,
        String second,
        String places,
        double share,
        int visits,
        List<Stop> stops,
        long seed) {
    private static final String PREFIX = "interleavings.";

    static SweepOptions ofSystem() {
        return new SweepOptions(
                get("scenario", ".*"),
                get("first", ".*"),
                get("second", ".*"),
                get("places", ".*"),
                Double.parseDouble(get("share", "0")),
                Integer.parseInt(get("visits", "3")),
                Stream.of(get("stops", "").split(","))
                        .filter(stop -> !stop.isEmpty())
                        .map(Stop::parse)
                        .toList(),
                Long.getLong("seed", 1));
    }

    static String toRepeat(String scenario, String first, String second, List<Stop> stops) {
        return Stream.of(
                        "scenario=" + scenario,
                        "first=" + first,
                        "second=" + second,
                        "stops=" + stops.stream().map(Stop::toString).collect(Collectors.joining(",")))
                .map(option -> "-D" + PREFIX + option)
                .collect(Collectors.joining(" "));
    }

    private static String get(String name, String otherwise) {
        return System.getProperty(PREFIX + name, otherwise);
    }
}
