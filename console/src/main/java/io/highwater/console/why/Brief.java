package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.console.why.WhyReport.Finding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The findings and gaps of an answer, with one sentence for those that are alike. The command and the live view show
 * this. Programs can rely on the full lists, which have an entry for each broker. Pure.
 */
public record Brief(List<Finding> findings, List<String> gaps) {
    static Brief of(Evidence evidence, List<Finding> findings) {
        return new Brief(merged(findings), gaps(evidence.nodes().gaps(), findings));
    }

    /** A merged finding has the place and the cause of its first part. */
    private static List<Finding> merged(List<Finding> findings) {
        Map<Object, List<Finding>> byKind = new HashMap<>();
        for (Finding each : findings) {
            if (each.merge() != null) {
                byKind.computeIfAbsent(each.merge().kind(), kind -> new ArrayList<>())
                        .add(each);
            }
        }
        List<Finding> merged = new ArrayList<>();
        Set<Object> named = new HashSet<>();
        for (Finding each : findings) {
            Merge merge = each.merge();
            List<Finding> alike = merge == null ? List.of() : byKind.getOrDefault(merge.kind(), List.of());
            if (merge == null || alike.size() < merge.fewest()) {
                merged.add(each);
            } else if (named.add(merge.kind())) {
                merged.add(new Finding(
                        each.cause(),
                        alike.stream().anyMatch(Finding::trouble),
                        each.member(),
                        merge.sentence().apply(alike),
                        each.cluster(),
                        Merge.brokersOf(alike),
                        null));
            }
        }
        return merged;
    }

    /** If a rack is known to be in trouble, it does not matter why its HTTP ports are silent. */
    private static List<String> gaps(Map<Integer, Gap> gaps, List<Finding> findings) {
        Set<Integer> ofRacks = findings.stream()
                .filter(each -> each.trouble() && Cause.RACK_SILENT.is(each.cause()))
                .flatMap(each -> each.brokers().stream())
                .collect(Collectors.toSet());
        List<Gap> lost = new ArrayList<>();
        Map<Object, List<Gap>> alike = new LinkedHashMap<>();
        for (Gap gap : gaps.values()) {
            if (gap.kind() == Gap.Kind.UNANSWERED && ofRacks.contains(gap.broker())) {
                lost.add(gap);
            } else {
                Object key = gap.kind() == Gap.Kind.OTHER ? gap.predicate() : gap.kind();
                alike.computeIfAbsent(key, each -> new ArrayList<>()).add(gap);
            }
        }
        List<String> sentences = new ArrayList<>();
        if (lost.size() == 1) {
            sentences.add(lost.get(0).sentence());
        } else if (!lost.isEmpty()) {
            sentences.add("This answer lacks the facts of " + lost.size() + " brokers.");
        }
        alike.values().forEach(each -> sentences.add(Gap.sentence(each)));
        return sentences;
    }
}
