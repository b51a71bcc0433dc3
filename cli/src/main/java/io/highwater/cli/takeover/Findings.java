package io.highwater.cli.takeover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Sentences about brokers, topics or groups. What holds for thousands of them is one line. */
final class Findings {
    private static final int MAX_NAMES = 10;

    private final Map<Finding, Set<String>> names = new LinkedHashMap<>();

    private record Finding(String kind, String sentence) {}

    void add(String kind, Object name, String sentence) {
        names.computeIfAbsent(new Finding(kind, sentence), first -> new LinkedHashSet<>())
                .add(name.toString());
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        names.forEach((finding, all) -> lines.add(finding.kind + (all.size() > 1 ? "s " : " ")
                + all.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : "") + ": "
                + finding.sentence));
        return lines;
    }
}
