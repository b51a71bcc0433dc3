package io.highwater.console.why;

import static io.highwater.broker.inspection.Sight.only;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeFacts.RefusedClients;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.FilteredImage;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourcePattern;

/** Takes out of the {@link Evidence} what a user may not see, so that no diagnosis can put it into a sentence. */
record VisibleEvidence(Sight sight) {
    Evidence of(Evidence all) {
        Evidence.Nodes nodes = all.nodes();
        // The events and notes of a group are sentences, which may name any of its topics.
        Set<String> partlyHidden = all.groups().stream()
                .filter(group -> sight.ofGroup(group.id())
                        && !Evidence.topics(group.details()).stream().allMatch(sight::ofTopic))
                .map(Evidence.Coordinated::id)
                .collect(Collectors.toSet());
        return new Evidence(
                new FilteredImage(all.image(), topic -> Topic.isInternal(topic) || sight.ofTopic(topic)),
                all.settings(),
                all.wallMs(),
                new Evidence.Nodes(
                        nodes.self(),
                        nodes.quorum(),
                        nodes.silent(),
                        mapped(nodes.facts(), (id, facts) -> node(facts, all.image())),
                        nodes.conditions(),
                        nodes.gaps()),
                mapped(all.facts(), (id, facts) -> groups(facts, partlyHidden, all.image())),
                all.leaders(),
                all.lost(),
                all.full(),
                all.readers(),
                mapped(
                        all.outlines(),
                        (name, outline) -> sight.ofSettings(name.topic()) ? outline : outline.withoutSettings()),
                all.transactions().stream()
                        .map(each -> sight.ofTransaction(each.id()) ? each : each.withoutId())
                        .toList());
    }

    private GroupFacts groups(GroupFacts all, Set<String> partlyHidden, ClusterImage image) {
        return new GroupFacts(
                all.ready(),
                all.more(),
                only(all.groups(), each -> sight.ofGroup(each.group().id())).stream()
                        .map(each -> partlyHidden.contains(each.group().id())
                                ? each.within(sight::ofTopic).withoutSentences()
                                : each)
                        .toList(),
                only(
                        all.events(),
                        each -> sight.ofGroup(each.group())
                                && !partlyHidden.contains(each.group())
                                && !namesHiddenTopic(each.text(), image)
                                && (!Cause.OPEN_TRANSACTION.is(each.cause())
                                        || sight.ofTransaction(ResourcePattern.WILDCARD_RESOURCE))),
                only(all.missedReads(), each -> sight.ofTopic(each.topic())),
                only(
                        all.unfinished(),
                        each -> isShown(each.group(), each.partition().topic())),
                only(all.offsetAnswers(), each -> isShown(each.group(), each.topic())),
                only(all.notes(), note -> partlyHidden.isEmpty() || note.cause().startsWith("TOPIC_")));
    }

    /** A group may have left the topic that an event is about. */
    private boolean namesHiddenTopic(String text, ClusterImage image) {
        return Stream.of(text.split("[^\\w.-]+", -1))
                .flatMap(word -> Stream.of(word, word.replaceFirst("(-\\d+)?\\.?$", "")))
                .anyMatch(word -> image.topic(word) != null && !sight.ofTopic(word));
    }

    private NodeFacts node(NodeFacts all, ClusterImage image) {
        RefusedClients refused = all.refusedClients();
        return refused == null
                ? all
                : all.with(new RefusedClients(
                        only(refused.recent(), each -> isShown(RefusalFindings.named(each.subject(), image))),
                        only(refused.causes(), each -> isShown(each.subject())),
                        only(
                                refused.deadLetters(),
                                each -> isShown(each.group(), each.topic()) && sight.ofTopic(each.deadLetterTopic())),
                        only(
                                refused.waitingLetters(),
                                each -> isShown(each.group(), each.topic()) && sight.ofTopic(each.deadLetterTopic()))));
    }

    private boolean isShown(Subject subject) {
        return isShown(subject.group(), subject.topic())
                && (subject.transactionalId().isEmpty() || sight.ofTransaction(subject.transactionalId()));
    }

    /** Either may be empty. */
    private boolean isShown(String group, String topic) {
        return (group.isEmpty() || sight.ofGroup(group)) && (topic.isEmpty() || sight.ofTopic(topic));
    }

    private static <K extends Comparable<K>, V> Map<K, V> mapped(Map<K, V> all, BiFunction<K, V, V> change) {
        Map<K, V> changed = new TreeMap<>(all);
        changed.replaceAll(change);
        return changed;
    }
}
