package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;

import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.console.why.Setbacks.Setback;
import io.highwater.coordination.history.GroupCause;
import io.highwater.text.Phrases;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a group has begun to read, and what it has skipped. No request says so. But a member that has no offset, or
 * a deleted one, at once asks the leader for the start or the end of the log. Pure.
 */
final class Beginnings {
    /** The longest time from a rebalance to the request for the group's offsets, and from there to ListOffsets. */
    private static final long MAX_DELAY_MS = 30_000;

    /** Requests within this time count as simultaneous, also because the clocks of brokers differ. */
    private static final long SAME_TIME_MS = 1_000;

    private final Evidence evidence;
    private final GroupDetails details;
    private final List<GroupEventReport> events;
    private final Map<PartitionName, Start> starts = new TreeMap<>();

    private record Start(OffsetAnswer answer, String reason) {
        long skipped() {
            return Math.max(0, answer.offset() - answer.logStartOffset());
        }
    }

    private Beginnings(Evidence evidence, GroupDetails details) {
        this.evidence = evidence;
        this.details = details;
        this.events = evidence.events(details.group().id());
    }

    /** One event for all partitions; null if the group has not begun anywhere in the last minute. */
    static @Nullable Setback of(Evidence evidence, GroupDetails details) {
        return new Beginnings(evidence, details).find();
    }

    /** A commit from outside into a group that has had members. Other groups always commit in that way. */
    static @Nullable Setback reset(Evidence evidence, GroupDetails details) {
        String id = details.group().id();
        List<OffsetAnswer> set = evidence.offsetAnswers()
                .filter(each ->
                        each.kind().equals(OffsetAnswer.SET) && each.group().equals(Phrases.cut(id)))
                .toList();
        OffsetAnswer last =
                set.stream().max(Comparator.comparingLong(OffsetAnswer::wallMs)).orElse(null);
        if (last == null || evidence.events(id).stream().noneMatch(GroupEventReport::rebalance)) {
            return null;
        }
        String text = "client " + Phrases.quoted(last.clientId()) + " on " + last.host()
                + ", which was no member, moved it to "
                + Phrases.list(set.stream()
                        .filter(each -> each.wallMs() == last.wallMs())
                        .map(each -> "offset " + each.offset() + " of " + name(each))
                        .toList());
        return Setback.past(
                "set at " + last.wallMs(),
                new GroupEventReport(last.wallMs(), id, false, GroupCause.OFFSETS_SET.name(), null, -1, text));
    }

    private @Nullable Setback find() {
        String group = Phrases.cut(details.group().id());
        for (OffsetAnswer each : evidence.offsetAnswers()
                .filter(answer -> answer.group().equals(group))
                .toList()) {
            if (each.kind().equals(OffsetAnswer.SHARE_START)) {
                add(new Start(each, "by its share.auto.offset.reset"));
            } else if (each.kind().equals(OffsetAnswer.NO_COMMIT) && followsRebalance(each.wallMs())) {
                addLookup(name(each), each.clientId(), each.host(), each.wallMs(), "it had no committed offset");
            }
        }
        Set<PartitionName> read = Evidence.partitions(evidence.image(), details);
        for (MissedRead each : evidence.missedReads()) {
            PartitionName partition = new PartitionName(each.topic(), each.partition());
            if (read.contains(partition)
                    && (followsRebalance(each.wallMs()) || stoodBefore(partition, each.logStartOffset()))) {
                addLookup(partition, each.clientId(), each.host(), each.wallMs(), "its offset had been deleted");
            }
        }
        return starts.isEmpty() ? null : describe();
    }

    /** Another group on that host may have the same client id. */
    private boolean stoodBefore(PartitionName partition, long offset) {
        return details.progress().stream()
                .anyMatch(each ->
                        each.partition().equals(partition) && each.earlier().offset() < offset);
    }

    /** At other times, a member that asks for these offsets only measures its lag. */
    private boolean followsRebalance(long wallMs) {
        return Stream.concat(events.stream(), Stream.ofNullable(details.rebalance()))
                .anyMatch(event -> event.rebalance()
                        && wallMs >= event.wallMs()
                        && wallMs <= event.wallMs() + event.durationMs() + MAX_DELAY_MS);
    }

    /**
     * Adds nothing for a client that has asked for both ends at once, because either may be its start. Nor a skip just
     * after a change of leader: the client may have got its start from the former one, and now only measure its lag.
     */
    private void addLookup(PartitionName partition, String clientId, String host, long wallMs, String need) {
        if (evidence.memberOf(details, clientId, host) == null) {
            return;
        }
        List<OffsetAnswer> lookups = evidence.offsetAnswers()
                .filter(each -> each.group().isEmpty()
                        && each.clientId().equals(clientId)
                        && each.host().equals(host)
                        && name(each).equals(partition))
                .filter(each -> each.wallMs() >= wallMs - SAME_TIME_MS && each.wallMs() <= wallMs + MAX_DELAY_MS)
                .sorted(Comparator.comparingLong(OffsetAnswer::wallMs))
                .toList();
        if (lookups.isEmpty()) {
            return;
        }
        OffsetAnswer first = lookups.get(0);
        if (first.byNewLeader() && first.offset() > first.logStartOffset()) {
            return;
        }
        boolean isLatest = first.kind().equals(OffsetAnswer.LATEST);
        // A claim that records were skipped needs more: the client must not ask for an earlier offset afterwards.
        if (lookups.stream()
                .allMatch(each -> each.kind().equals(first.kind())
                        || (!isLatest && each.wallMs() > first.wallMs() + SAME_TIME_MS))) {
            add(new Start(
                    first,
                    "because " + need + ", and "
                            + switch (first.kind()) {
                                case OffsetAnswer.LATEST ->
                                    "asked for the end of the log, as auto.offset.reset=latest does";
                                case OffsetAnswer.EARLIEST -> "asked for the start of the log";
                                default -> "asked for the records from a certain time on";
                            }));
        }
    }

    private void add(Start start) {
        starts.merge(
                name(start.answer), start, (one, other) -> one.answer.wallMs() >= other.answer.wallMs() ? one : other);
    }

    private Setback describe() {
        List<Start> all = starts.values().stream()
                .sorted(Comparator.comparingLong(Start::skipped).reversed())
                .toList();
        long skipped = all.stream().mapToLong(Start::skipped).sum();
        long wallMs = all.stream().mapToLong(each -> each.answer.wallMs()).max().orElseThrow();
        String text = "it began at "
                + Phrases.list(all.stream()
                        .map(each -> "offset " + each.answer.offset() + " of " + name(each.answer))
                        .toList())
                + (skipped == 0
                        ? ""
                        : ", and so skipped "
                                + (all.size()
                                                >= Evidence.partitions(evidence.image(), details)
                                                        .size()
                                        ? ""
                                        : "at least ")
                                + count(skipped, "earlier record"))
                + ", " + all.get(0).reason;
        GroupCause cause = skipped == 0 ? GroupCause.READING_BEGAN : GroupCause.RECORDS_SKIPPED;
        return Setback.past(
                "began at " + wallMs,
                new GroupEventReport(wallMs, details.group().id(), false, cause.name(), null, -1, text));
    }

    private static PartitionName name(OffsetAnswer answer) {
        return new PartitionName(answer.topic(), answer.partition());
    }
}
