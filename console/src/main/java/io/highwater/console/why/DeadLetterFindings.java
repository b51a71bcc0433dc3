package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.NodeFacts.RefusedClients;
import io.highwater.broker.inspection.journal.RefusalCounts;
import io.highwater.broker.inspection.journal.UnwrittenDeadLetters.Loss;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.text.Phrases;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The dead letters that wait, or were lost lately: one finding for each group and dead-letter topic. Pure. */
final class DeadLetterFindings {
    private DeadLetterFindings() {}

    static boolean isOwn(Finding finding) {
        return Cause.isAmong(List.of(Cause.DEAD_LETTERS_WAIT, Cause.DEAD_LETTERS_LOST), finding.cause());
    }

    static List<Finding> ofCluster(Evidence evidence) {
        return of(evidence, (group, topics) -> true);
    }

    static List<Finding> ofGroup(Evidence evidence, String group) {
        return of(evidence, (its, topics) -> its.equals(Phrases.cut(group)));
    }

    /** For the topic of the records, and for their dead-letter topic. */
    static List<Finding> ofTopic(Evidence evidence, String topic) {
        return of(evidence, (group, topics) -> topics.contains(topic) || topics.contains(Phrases.cut(topic)));
    }

    /** @param concerns tests a group, with its records' topic and its dead-letter topic */
    private static List<Finding> of(Evidence evidence, BiPredicate<String, List<String>> concerns) {
        List<RefusedClients> nodes = evidence.nodes().facts().values().stream()
                .flatMap(facts -> Stream.ofNullable(facts.refusedClients()))
                .toList();
        return Stream.concat(waits(nodes, concerns), losses(nodes, concerns)).toList();
    }

    private static Stream<Finding> waits(List<RefusedClients> nodes, BiPredicate<String, List<String>> concerns) {
        return nodes.stream()
                .flatMap(node -> node.waitingLetters().stream())
                .filter(wait -> concerns.test(wait.group(), List.of(wait.topic(), wait.deadLetterTopic())))
                .map(wait -> "Share group " + Phrases.quoted(wait.group()) + " cannot write to its dead-letter topic "
                        + Phrases.quoted(wait.deadLetterTopic()) + ": " + Phrases.quoted(wait.reason())
                        + ". The records stay in flight until it can, so the group will stall.")
                .distinct()
                .map(text -> merged(new Finding(Cause.DEAD_LETTERS_WAIT, true, null, text)));
    }

    /** The newest first. */
    private static Stream<Finding> losses(List<RefusedClients> nodes, BiPredicate<String, List<String>> concerns) {
        return nodes.stream()
                .flatMap(node -> node.deadLetters().stream())
                .filter(loss -> concerns.test(loss.group(), List.of(loss.topic(), loss.deadLetterTopic())))
                .sorted(Comparator.comparingLong(Loss::lastAgoMs))
                .collect(Collectors.groupingBy(
                        loss -> List.of(loss.group(), loss.deadLetterTopic()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(DeadLetterFindings::finding);
    }

    /** It is trouble for as long as a broker keeps the refusal of a client. */
    private static Finding finding(List<Loss> newestFirst) {
        Loss newest = newestFirst.get(0);
        boolean isTrouble = newest.lastAgoMs() <= RefusalCounts.KEPT_MS;
        String text = "Share group " + Phrases.quoted(newest.group()) + " has archived "
                + Sentences.count(newestFirst.stream().mapToLong(Loss::records).sum(), "record") + " of "
                + Phrases.list(newestFirst.stream()
                        .map(Loss::topic)
                        .distinct()
                        .map(Phrases::quoted)
                        .toList())
                + " without writing to its dead-letter topic " + Phrases.quoted(newest.deadLetterTopic())
                + ", the latest " + Phrases.duration(newest.lastAgoMs()) + " ago: " + Phrases.quoted(newest.reason())
                + ". Those dead letters are lost. The logs of the brokers have their offsets.";
        return merged(new Finding(Cause.DEAD_LETTERS_LOST, isTrouble, null, text));
    }

    private static Finding merged(Finding finding) {
        return finding.with(Merge.byExample(
                List.of(finding.cause(), finding.trouble()),
                others -> "The same cause has " + Sentences.count(others.size(), "more finding") + "."));
    }
}
