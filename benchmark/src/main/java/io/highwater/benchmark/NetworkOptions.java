package io.highwater.benchmark;

import io.highwater.benchmark.network.NetworkFault;
import io.highwater.benchmark.nodes.Layout;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import joptsimple.OptionSet;
import org.jspecify.annotations.Nullable;

/**
 * What the command line chooses of {@link NetworkSection}.
 *
 * @param faults empty if the section is not chosen
 * @param isWhole whether the section is named, and not single faults; then known results are not measured again
 * @param isMixed whether one cluster runs both products
 */
record NetworkOptions(
        List<NetworkFault> faults,
        boolean isWhole,
        List<Layout> layouts,
        boolean withBaseline,
        boolean withHighwater,
        boolean isMixed,
        @Nullable Path results) {
    static final List<String> OPTIONS = List.of("layout", "product", "results");

    /** Throws {@link IllegalArgumentException} with a message for the user. */
    static NetworkOptions parse(OptionSet given, List<String> names) {
        boolean isWhole = names.contains(NetworkSection.NAME);
        List<NetworkFault> faults = NetworkFault.ALL.stream()
                .filter(fault -> isWhole || names.contains(scenario(fault)))
                .toList();
        if (faults.isEmpty() && given.has("layout")) {
            throw new IllegalArgumentException("--layout is only for the section " + NetworkSection.NAME);
        }
        boolean hasOutages = OutagesSection.names().stream().anyMatch(names::contains);
        if (given.has("results") && faults.isEmpty() != hasOutages) {
            throw new IllegalArgumentException("--results is only for the section " + NetworkSection.NAME + " or "
                    + OutagesSection.NAME + ", one at a time");
        }
        List<String> layouts = oneOrAll(given, "layout", Layout.COMBINED.word(), Layout.SEPARATE.word());
        List<String> products = oneOrAll(given, "product", "kafka", "highwater", "mixed");
        if (products.equals(List.of("mixed")) && (faults.isEmpty() || !names().containsAll(names))) {
            throw new IllegalArgumentException("--product mixed is only for the section " + NetworkSection.NAME);
        }
        return new NetworkOptions(
                faults,
                isWhole,
                Stream.of(Layout.values())
                        .filter(layout -> layouts.contains(layout.word()))
                        .toList(),
                products.contains("kafka"),
                products.contains("highwater"),
                products.equals(List.of("mixed")),
                given.has("results") ? Path.of(given.valueOf("results").toString()) : null);
    }

    /** All that chooses the section or a part of it. */
    static List<String> names() {
        return Stream.concat(
                        Stream.of(NetworkSection.NAME),
                        NetworkFault.ALL.stream().map(NetworkOptions::scenario))
                .toList();
    }

    static String scenario(NetworkFault fault) {
        return NetworkSection.NAME + "/" + fault.name();
    }

    boolean isChosen() {
        return !faults.isEmpty();
    }

    private static List<String> oneOrAll(OptionSet given, String option, String... words) {
        if (!given.has(option)) {
            return List.of(words);
        }
        String word = given.valueOf(option).toString();
        if (!List.of(words).contains(word)) {
            throw new IllegalArgumentException(
                    "--" + option + " takes " + String.join(" or ", words) + ", not '" + word + "'");
        }
        return List.of(word);
    }
}
