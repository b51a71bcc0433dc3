package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;
import static io.highwater.text.Phrases.quoted;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.console.why.Evidence.Coordinated;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer about one topic: what keeps it from being written and read, what it holds, and how its groups do. Pure. */
final class TopicDiagnosis {
    /** More groups get no sentence; those in trouble come first. */
    private static final int MAX_GROUPS = 5;

    private final Evidence evidence;
    private final String topic;
    private final List<PartitionName> partitions;

    private TopicDiagnosis(Evidence evidence, String topic) {
        this.evidence = evidence;
        this.topic = topic;
        this.partitions = Evidence.partitions(evidence.image(), topic);
    }

    /** Null if there is no such topic, and no client was refused that may have meant it. */
    static @Nullable WhyReport of(Evidence evidence, String topic) {
        return evidence.image().topic(topic) == null
                ? NodeFindings.ofMissing(evidence, "topic " + quoted(topic), refusals(evidence, topic))
                : new TopicDiagnosis(evidence, topic).report();
    }

    /** Of dead letters and of clients. */
    private static List<Finding> refusals(Evidence evidence, String topic) {
        List<Finding> all = new ArrayList<>(DeadLetterFindings.ofTopic(evidence, topic));
        all.addAll(RefusalFindings.ofTopic(evidence, topic));
        return all;
    }

    private WhyReport report() {
        List<PartitionView> views = evidence.views(partitions);
        List<Finding> findings = new ArrayList<>(NodeFindings.of(evidence, views));
        findings.addAll(new PartitionFindings(evidence, views).all());
        findings.addAll(StateTopicFindings.of(evidence, topic));
        findings.addAll(RestoreFindings.of(evidence.image(), List.of(topic)));
        findings.addAll(MoveFindings.of(evidence, views, topic));
        List<Finding> refusals = refusals(evidence, topic);
        findings.addAll(refusals);
        findings.addAll(new ContentFindings(evidence, topic).all());
        List<Coordinated> groups = evidence.groups();
        List<GroupEventReport> events = new ArrayList<>();
        List<Finding> ofGroups = new ArrayList<>();
        for (Coordinated each : groups) {
            GroupDiagnosis diagnosis = new GroupDiagnosis(
                    evidence, new Coordinated(each.coordinator(), each.details().within(topic::equals)));
            events.addAll(diagnosis.recent().events());
            ofGroups.add(diagnosis.inOneSentence());
        }
        ofGroups.stream()
                .sorted(Comparator.comparing(finding -> !finding.trouble()))
                .limit(MAX_GROUPS)
                .forEachOrdered(findings::add);
        boolean isWell = refusals.isEmpty()
                && findings.stream().noneMatch(each -> each.trouble() || Cause.OPEN_TRANSACTION.is(each.cause()))
                && evidence.gaps().isEmpty();
        String size = "Topic " + quoted(topic) + " has " + count(partitions.size(), "partition");
        String description = size + ". " + readers(evidence.groupCount());
        return WhyReport.of(
                evidence,
                Impact.ofTopic(evidence, views),
                isWell
                        ? size + Reassurance.TOPIC + ". " + readers(evidence.groupCount()) + Reassurance.UNSEEN
                        : description,
                description,
                findings,
                events.stream()
                        .sorted(Comparator.comparingLong(GroupEventReport::wallMs)
                                .reversed())
                        .limit(WhyReport.MAX_EVENTS)
                        .toList());
    }

    private String readers(int groups) {
        if (groups == 0) {
            return evidence.gaps().isEmpty()
                    ? "No group reads it."
                    : "The brokers that have answered know no group that reads it.";
        }
        return count(groups, "group")
                + (groups == 1 ? " reads it" : " read it")
                + (groups > MAX_GROUPS ? "; here are " + MAX_GROUPS + ", those in trouble first." : ".");
    }
}
