package io.highwater.itests.metrics;

import io.highwater.itests.rig.Scrape;
import java.util.Collection;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metric families of some scrapes, as the manual lists them. */
final class MetricFamilies {
    private static final Pattern SAMPLE = Pattern.compile("([a-zA-Z_0-9]+)(?:\\{(.*)})? [^ ]+");
    private static final Pattern LABEL = Pattern.compile("([a-zA-Z_0-9]+)=\"(?:[^\"\\\\]|\\\\.)*\"");

    private final TreeMap<String, Family> families = new TreeMap<>();

    private static final class Family {
        private String type = "";
        private String help = "";
        private final Set<String> labels = new TreeSet<>();
    }

    MetricFamilies(Collection<Scrape> scrapes) {
        scrapes.forEach(scrape -> read(scrape.text()));
    }

    private void read(String text) {
        Family current = new Family();
        for (String line : text.lines().toList()) {
            String[] words = line.split(" ", 4);
            if (line.startsWith("# HELP ")) {
                current = families.computeIfAbsent(words[2], name -> new Family());
                current.help = words[3].replaceFirst("^Kafka's \\S+ \\S+$", ""); // only repeats the name
            } else if (line.startsWith("# TYPE ")) {
                current.type = words[3];
            } else {
                Matcher sample = SAMPLE.matcher(line);
                if (sample.matches() && sample.group(2) != null) {
                    Matcher label = LABEL.matcher(sample.group(2));
                    while (label.find()) {
                        current.labels.add(label.group(1));
                    }
                }
            }
        }
    }

    /**
     * The rows of Highwater's own metrics and of those of lag, and then the names of Kafka's. The metrics of JVM and
     * process are left out, because they come from a library and depend on JVM and system.
     */
    String markdown() {
        StringBuilder rows = new StringBuilder();
        StringBuilder names = new StringBuilder();
        StringBuilder zeros = new StringBuilder();
        families.forEach((name, family) -> {
            if (name.startsWith("highwater_") || name.startsWith("kafka_consumergroup_")) {
                rows.append("| `%s` | %s | %s | %s |\n"
                        .formatted(
                                name, family.type, String.join(", ", family.labels), family.help.replace("|", "\\|")));
            } else if (name.startsWith("kafka_")) {
                (family.help.startsWith("Always 0") ? zeros : names)
                        .append(name)
                        .append('\n');
            }
        });
        return rows + "\n### Kafka's series\n\n```text\n" + names
                + "```\n\n### Kafka's series that are always 0\n\n```text\n" + zeros + "```\n";
    }
}
