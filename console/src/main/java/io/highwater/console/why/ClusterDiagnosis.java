package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;

import io.highwater.broker.inspection.Cause;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The answer about the whole cluster: its nodes, then its partitions, then the groups in trouble. Pure. */
final class ClusterDiagnosis {
    /** More groups have no finding of their own, and are only counted in the brief form. */
    private static final int MAX_GROUPS = 10;

    private ClusterDiagnosis() {}

    static WhyReport of(Evidence evidence) {
        List<PartitionView> partitions = new ArrayList<>();
        evidence.image().topics().forEach(topic -> partitions.addAll(topic.partitions()));
        List<Finding> rest = new ArrayList<>(new PartitionFindings(evidence, partitions).all());
        List<Finding> refusals = RefusalFindings.ofCluster(evidence);
        rest.addAll(refusals);
        rest.addAll(DeadLetterFindings.ofCluster(evidence));
        List<Evidence.Coordinated> groups = evidence.groups();
        List<Finding> ofGroups = inTrouble(evidence, groups);
        rest.addAll(ofGroups);
        rest.addAll(RestoreFindings.of(evidence.image(), evidence.image().topicNames()));
        rest.addAll(MoveFindings.of(evidence, partitions, null));
        rest.sort(Comparator.comparing(finding -> !finding.trouble()));
        List<Finding> findings = new ArrayList<>(NodeFindings.of(evidence, partitions));
        findings.addAll(rest);
        String size = count(evidence.image().brokers().size(), "broker") + ", " + count(partitions.size(), "partition")
                + " and " + count(evidence.groupCount(), evidence.gaps().isEmpty() ? "group" : "known group");
        String description = evidence.image().isUnread()
                ? "Its brokers, topics and groups are not known."
                : "The cluster has " + size + ".";
        String more = ofGroups.size() > MAX_GROUPS ? " " + count(ofGroups.size(), "group") + " are in trouble." : "";
        String impact = Impact.ofCluster(evidence, partitions);
        String summary = description + verdict(findings, evidence, !refusals.isEmpty(), impact != null) + more;
        return WhyReport.of(
                        evidence, impact, summary, description + more, RackFindings.withoutEffects(findings), List.of())
                .without(ofGroups.stream().skip(MAX_GROUPS).collect(Collectors.toSet()));
    }

    private static List<Finding> inTrouble(Evidence evidence, List<Evidence.Coordinated> groups) {
        Map<String, List<String>> byCause = new HashMap<>();
        List<Finding> findings = new ArrayList<>();
        for (Evidence.Coordinated group : groups) {
            Finding found = new GroupDiagnosis(evidence, group).inOneSentence();
            if (found.trouble()) {
                List<String> alike = byCause.computeIfAbsent(found.cause(), cause -> new ArrayList<>());
                alike.add(Phrases.quoted(group.id()));
                findings.add(found.with(Merge.byExample(
                        List.of(Evidence.Coordinated.class, found.cause()),
                        others -> "The same cause holds in groups " + Phrases.list(alike.subList(1, alike.size()))
                                + ".")));
            }
        }
        return findings;
    }

    private static String verdict(List<Finding> findings, Evidence evidence, boolean hasRefused, boolean hasImpact) {
        if (WhyReport.severityOf(findings).equals(WhyReport.CRITICAL)) {
            return hasImpact ? "" : " It is in trouble.";
        }
        List<Finding> troubles = findings.stream().filter(Finding::trouble).toList();
        if (!troubles.isEmpty()) {
            return troubles.stream().allMatch(each -> Cause.RESTORE_UNFINISHED.is(each.cause()))
                    ? " A restore is not finished."
                    : " A client or group is in trouble.";
        }
        if (!evidence.gaps().isEmpty()) {
            return " Not all of it could be checked.";
        }
        if (findings.stream().anyMatch(each -> Cause.DEAD_LETTERS_LOST.is(each.cause()))) {
            return " Dead letters have been lost lately.";
        }
        if (hasRefused) {
            return " Some clients have been refused or slowed down lately.";
        }
        boolean holdsReaders = findings.stream().anyMatch(each -> Cause.OPEN_TRANSACTION.is(each.cause()));
        return (findings.isEmpty() || holdsReaders ? Reassurance.CLUSTER : Reassurance.CLUSTER_WITH_NOTES)
                + Reassurance.UNSEEN;
    }
}
