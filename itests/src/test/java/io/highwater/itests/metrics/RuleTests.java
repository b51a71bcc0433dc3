package io.highwater.itests.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Splits a file of unit tests for alerts, because promtool evaluates every rule at each step of every test. */
final class RuleTests {
    /** A query that may concern any alert. */
    private static final Pattern OF_ALL = Pattern.compile("expr: (?!ALERTS\\{alertname=\")");

    /** Tests that share parts through an anchor must stay together. */
    private static final Pattern ANCHOR = Pattern.compile(" &\\w");

    private RuleTests() {}

    /** Files with one test each, and with only the rules that it looks at. */
    static List<Path> split(Path file, Path directory) throws IOException {
        String text = Files.readString(file);
        if (ANCHOR.matcher(text).find()) {
            return List.of(file);
        }
        String[] parts = text.split("(?m)^(?=  - name: )", -1);
        List<Path> files = new ArrayList<>();
        for (String test : List.of(parts).subList(1, parts.length)) {
            Path own = Files.createTempDirectory(directory, "test-");
            Files.writeString(own.resolve(Dashboards.RULES.getFileName()), rulesFor(test));
            files.add(Files.writeString(own.resolve(file.getFileName()), parts[0] + test));
        }
        return files;
    }

    private static String rulesFor(String test) throws IOException {
        String all = Files.readString(Dashboards.RULES);
        List<String> named =
                Dashboards.alertNames().stream().filter(test::contains).toList();
        if (OF_ALL.matcher(test).find()) {
            return all;
        }
        return Stream.of(all.split("(?m)^(?= +- (alert|name): )", -1))
                .filter(rule -> named.stream().anyMatch(name -> rule.contains("- alert: " + name + "\n")))
                .collect(Collectors.joining("", "groups:\n  - name: named\n    rules:\n", ""));
    }
}
