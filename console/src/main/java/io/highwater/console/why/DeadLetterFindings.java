package io.highwater.console.why;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.journal.LostDeadLetters.Loss;
import io.highwater.broker.inspection.journal.RefusalCounts;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.text.Phrases;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The dead letters that brokers have lost lately: one finding for each group and dead-letter topic, the newest first. Pure. */
final class DeadLetterFindings {
    private DeadLetterFindings() {}

    static List<Finding> ofCluster(Evidence evidence) {
        return of(evidence, loss -> true);
    }

    static List<Finding> ofGroup(Evidence evidence, String group) {
        return of(evidence, loss -> loss.group().equals(Phrases.cut(group)));
    }

    /** For the topic of the records, and for their dead-letter topic. */
    static List<Finding> ofTopic(Evidence evidence, String topic) {
        return of(
                evidence,
                loss -> loss.topic().equals(topic) || loss.deadLetterTopic().equals(Phrases.cut(topic)));
    }

    private static List<Finding> of(Evidence evidence, Predicate<Loss> concerns) {
        return evidence.nodes().facts().values().stream()
                .flatMap(facts -> Stream.ofNullable(facts.refusedClients()))
                .flatMap(refused -> refused.deadLetters().stream())
                .filter(concerns)
                .sorted(Comparator.comparingLong(Loss::lastAgoMs))
                .collect(Collectors.groupingBy(
                        loss -> List.of(loss.group(), loss.deadLetterTopic()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(DeadLetterFindings::finding)
                .toList();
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
        return new Finding(Cause.DEAD_LETTERS_LOST, isTrouble, null, text)
                .with(Merge.byExample(
                        List.of(Cause.DEAD_LETTERS_LOST, isTrouble),
                        others -> "The same cause has " + Sentences.count(others.size(), "more finding") + "."));
    }
}
