package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;
import static io.highwater.text.Phrases.duration;
import static io.highwater.text.Phrases.quoted;

import io.highwater.broker.config.SimilarName;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.LogOutline;
import io.highwater.broker.inspection.LogOutline.Sentence;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.text.Phrases;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a topic holds, when it was written, and what was or will be deleted. None of that is trouble. Pure. */
final class ContentFindings {
    private final Evidence evidence;
    private final String topic;
    private final List<PartitionName> partitions;
    private final List<ReplicaState> leaders;
    private final List<LogOutline> outlines;

    ContentFindings(Evidence evidence, String topic) {
        this.evidence = evidence;
        this.topic = topic;
        this.partitions = Evidence.partitions(evidence.image(), topic);
        this.leaders = partitions.stream()
                .map(evidence.leaders()::get)
                .filter(Objects::nonNull)
                .toList();
        this.outlines = partitions.stream()
                .map(evidence.outlines()::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** For the answer about the topic. */
    List<Finding> all() {
        if (leaders.isEmpty()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>(List.of(contents(List.of(topic))));
        evidence.notes().forEach(note -> findings.add(Finding.of(note)));
        if (findings.stream().noneMatch(each -> Cause.TOPIC_CREATED.is(each.cause()))) {
            findings.add(Finding.fact(Cause.TOPIC_CREATED, "No broker has told who created it." + creation()));
        }
        long deleted = leaders.stream().mapToLong(ReplicaState::logStartOffset).sum();
        if (deleted > 0) {
            findings.add(Finding.fact(
                    Cause.LOG_START,
                    "Its first " + (deleted == 1 ? "record is" : count(deleted, "record") + " are") + " gone. "
                            + highest(LogOutline::deletion)
                                    .orElse("The present leaders do not know when or why; the brokers' logs may.")));
        }
        highest(LogOutline::retention).ifPresent(text -> findings.add(Finding.fact(Cause.RETENTION_TIME, text)));
        highest(LogOutline::size).ifPresent(text -> findings.add(Finding.fact(Cause.RETENTION_SIZE, text)));
        highest(LogOutline::compaction).ifPresent(text -> findings.add(Finding.fact(Cause.COMPACTION, text)));
        return findings;
    }

    /** For the answer about a group that reads the topic, and perhaps others. */
    Optional<Finding> brief(List<String> read) {
        return leaders.isEmpty()
                ? Optional.empty()
                : Optional.of(contents(read))
                        .map(each ->
                                isNeverWritten() ? Finding.fact(Cause.NEVER_WRITTEN, each.text() + creation()) : each);
    }

    boolean isNeverWritten() {
        return !leaders.isEmpty()
                && leaders.size() == partitions.size()
                && leaders.stream().allMatch(leader -> leader.logEndOffset() == 0);
    }

    private Finding contents(List<String> known) {
        String subject = "Topic " + quoted(topic);
        boolean isComplete = leaders.size() == partitions.size();
        if (isNeverWritten()) {
            return Finding.fact(
                    Cause.NEVER_WRITTEN, subject + " has never had a record." + similarTopic(Set.copyOf(known)));
        }
        long records = leaders.stream().mapToLong(ContentFindings::records).sum();
        long uncommitted = leaders.stream()
                .filter(leader -> records == 0 || leader.isUnderMinIsr())
                .mapToLong(leader -> leader.logEndOffset() - leader.highWatermark())
                .sum();
        boolean hasAborts = outlines.stream().anyMatch(LogOutline::hasAborts);
        boolean hasGaps = hasAborts || outlines.stream().anyMatch(each -> each.compaction() != null);
        String size = Phrases.size(leaders.stream()
                        .mapToLong(leader -> leader.log().bytes())
                        .sum())
                + (leaders.stream().anyMatch(leader -> leader.remote() != null) ? " on its leaders' disks" : "");
        return Finding.fact(
                Cause.CONTENTS,
                subject + " holds "
                        + (records == 0
                                ? (uncommitted == 0 ? "no records" : "no committed records")
                                : (hasGaps ? "up to " : "") + count(records, "record") + " (" + size + ")")
                        + (isComplete
                                ? onlyPartition(records)
                                : " in " + leaders.size() + " of its " + count(partitions.size(), "partition")
                                        + "; the rest could not be checked")
                        + "."
                        + (uncommitted == 0
                                ? ""
                                : " Above the high watermark it has " + count(uncommitted, "record") + ".")
                        + times()
                        + (hasAborts && records > 0
                                ? " It has aborted transactions, whose records readers with read_committed do not get."
                                : ""));
    }

    /** It may have replaced a topic of the same name. */
    private String creation() {
        long agoMs = outlines.stream()
                .flatMap(each -> Stream.ofNullable(each.createdAgoMs()))
                .reduce(-1L, Math::max);
        return agoMs < 0 ? "" : " Its logs were created " + duration(agoMs) + " ago.";
    }

    private String similarTopic(Set<String> known) {
        return SimilarName.among(evidence.image().topicNames().stream().filter(name -> !known.contains(name)), topic)
                .map(name -> " There is also a topic " + quoted(name) + ".")
                .orElse("");
    }

    private String onlyPartition(long all) {
        return leaders.stream()
                .filter(leader -> leaders.size() > 1 && all > 1 && records(leader) == all)
                .map(leader -> ", all in " + topic + "-" + leader.partition())
                .findFirst()
                .orElse("");
    }

    private String times() {
        if (outlines.size() < Evidence.partitions(evidence.image(), topic).size()) {
            return " Not all leaders have said when it was written, and what they will delete.";
        }
        OptionalLong written = leaders.stream()
                .filter(leader -> leader.logEndOffset() > 0)
                .flatMap(leader ->
                        Stream.ofNullable(evidence.outlines().get(new PartitionName(topic, leader.partition()))))
                .mapToLong(LogOutline::writtenAgoMs)
                .filter(ms -> ms >= 0)
                .min();
        OptionalLong oldest = outlines.stream()
                .mapToLong(LogOutline::oldestMs)
                .filter(ms -> ms >= 0)
                .min();
        return (written.isEmpty() ? "" : " It was last written " + duration(written.getAsLong()) + " ago.")
                + (oldest.isEmpty()
                        ? ""
                        : " Its first record has the timestamp "
                                + Instant.ofEpochMilli(oldest.getAsLong()).truncatedTo(ChronoUnit.SECONDS) + ".");
    }

    private Optional<String> highest(Function<LogOutline, @Nullable Sentence> kind) {
        return outlines.stream()
                .flatMap(each -> Stream.ofNullable(kind.apply(each)))
                .max(Comparator.comparingLong(Sentence::rank))
                .map(sentence -> Phrases.printable(sentence.text()));
    }

    private static long records(ReplicaState leader) {
        return Math.max(0, leader.highWatermark() - leader.logStartOffset());
    }
}
