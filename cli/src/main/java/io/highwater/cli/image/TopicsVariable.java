package io.highwater.cli.image;

import io.highwater.cli.apply.FileLine;
import io.highwater.cli.apply.Mistakes;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.StringTokenizer;
import java.util.stream.Collectors;

/**
 * Reads {@code KAFKA_CREATE_TOPICS} of wurstmeister's image. It becomes a file with one line for each entry, so it is
 * checked like any other, and a message has the entry's number.
 */
final class TopicsVariable {
    static final String NAME = "KAFKA_CREATE_TOPICS";

    private TopicsVariable() {}

    /** @param separators each character is one, as in the shell's IFS; empty for the comma */
    static String asFile(String text, String separators) {
        Mistakes mistakes = new Mistakes();
        StringJoiner lines = new StringJoiner("\n", "{topics: {", "}}");
        Set<String> seen = new HashSet<>();
        int number = 0;
        for (String entry : entries(text, separators.isEmpty() ? "," : separators.replace("\\n", "\n"))) {
            number++;
            String[] parts = entry.split(":", -1);
            if (parts.length < 3 || parts.length > 4) {
                mistakes.add(
                        new FileLine(NAME, number),
                        Phrases.quoted(entry) + " is not NAME:PARTITIONS:REPLICAS[:CLEANUP_POLICY]");
            } else {
                lines.add(seen.add(entry) ? asYaml(parts) : ""); // that image takes an entry twice
            }
        }
        mistakes.throwIfAny();
        return lines.toString();
    }

    private static List<String> entries(String text, String separators) {
        List<String> entries = new ArrayList<>();
        for (StringTokenizer parts = new StringTokenizer(text, separators); parts.hasMoreTokens(); ) {
            String part = parts.nextToken().strip();
            int last = entries.size() - 1;
            if (part.matches("compact|delete") && last >= 0 && entries.get(last).matches(".*:(compact|delete)")) {
                entries.set(last, entries.get(last) + "," + part); // the comma of compact,delete
            } else if (!part.isEmpty()) {
                entries.add(part);
            }
        }
        return entries;
    }

    private static String asYaml(String[] parts) {
        boolean hasPolicy = parts.length == 4 && !parts[3].isBlank();
        return "? %s : {partitions: %s, replication.factor: %s%s},"
                .formatted(
                        quoted(parts[0]),
                        quoted(parts[1]),
                        quoted(parts[2]),
                        hasPolicy ? ", settings: {cleanup.policy: " + quoted(parts[3]) + "}" : "");
    }

    private static String quoted(String text) {
        return text.strip().codePoints().mapToObj("\\U%08x"::formatted).collect(Collectors.joining("", "\"", "\""));
    }
}
