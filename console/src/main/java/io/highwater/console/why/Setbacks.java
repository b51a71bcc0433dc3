package io.highwater.console.why;

import static io.highwater.console.why.Sentences.count;
import static io.highwater.text.Phrases.duration;

import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.LeaderState.BlockingTransaction;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.observe.status.CommitMarks;
import io.highwater.console.why.Evidence.LongTransaction;
import io.highwater.coordination.history.GroupCause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what holds a group back in its partitions, which its coordinator cannot see. Pure. */
final class Setbacks {
    private final Evidence evidence;
    private final GroupDetails details;
    private final Set<PartitionName> partitions;
    private final Map<PartitionName, Long> committed = new HashMap<>();

    /** For how long records have waited behind each commit. */
    private final Map<PartitionName, Long> waitingMs = new HashMap<>();

    /** Where the commit has moved lately. */
    private final Set<PartitionName> moved = new HashSet<>();

    /**
     * One cause in one partition.
     *
     * @param key the same for as long as it lasts
     * @param sentence for the present; null if it is over
     * @param event for the history
     * @param isTrouble whether it has lasted for longer than healthy work does, while a member waits
     */
    record Setback(String key, @Nullable String sentence, GroupEventReport event, boolean isTrouble) {
        static Setback past(String key, GroupEventReport event) {
            return new Setback(key, null, event, false);
        }
    }

    private Setbacks(Evidence evidence, GroupDetails details) {
        this.evidence = evidence;
        this.details = details;
        this.partitions = Evidence.partitions(evidence.image(), details);
        for (Committed each : details.group().committed()) {
            committed.put(new PartitionName(each.topic(), each.partition()), each.offset());
        }
        for (CommitProgress each : details.progress()) {
            CommitProgress.Mark since = each.waiting();
            if (since != null && since.offset() == committed.getOrDefault(each.partition(), -1L)) {
                waitingMs.put(each.partition(), since.ageMs());
            }
            if (each.earlier().offset() < committed.getOrDefault(each.partition(), -1L)) {
                moved.add(each.partition());
            }
        }
    }

    static List<Setback> of(Evidence evidence, GroupDetails details) {
        return of(evidence, details, name -> {
            ReplicaState leader = evidence.leaders().get(name);
            return leader == null ? null : PartitionBounds.of(leader);
        });
    }

    /** For evidence that has the state of a leader only where a group {@link #standsAt} a transaction. */
    static List<Setback> of(
            Evidence evidence, GroupDetails details, Function<PartitionName, @Nullable PartitionBounds> offsets) {
        return new Setbacks(evidence, details).all(offsets);
    }

    /** A group does not say whether it reads with read_committed. One that stands just before a transaction may. */
    static boolean standsAt(GroupDetails details, long position, long firstOffset) {
        return details.group().members() != 0
                && position <= firstOffset
                && position >= firstOffset - CommitMarks.MARKERS;
    }

    private List<Setback> all(Function<PartitionName, @Nullable PartitionBounds> offsets) {
        List<@Nullable Setback> found = new ArrayList<>();
        for (PartitionName name : partitions) {
            ReplicaState leader = evidence.leaders().get(name);
            if (leader != null) {
                found.add(openTransaction(name, leader));
            }
            PartitionBounds known = offsets.apply(name);
            if (known != null) {
                found.add(deletedRecords(name, known));
            }
        }
        found.add(pendingOffsets());
        found.add(Beginnings.of(evidence, details));
        found.add(Beginnings.reset(evidence, details));
        List<UnfinishedRecord> unfinished = evidence.unfinished(details.group().id());
        Set<PartitionName> attended = unfinished.isEmpty() ? Set.of() : ProgressFindings.attended(evidence, details);
        unfinished.forEach(record -> found.add(unacknowledged(record, attended.contains(record.partition()))));
        evidence.missedReads().forEach(read -> found.add(missed(read)));
        List<Setback> all = new ArrayList<>();
        for (Setback each : found) {
            if (each != null) {
                all.add(each);
            }
        }
        return all;
    }

    private @Nullable Setback openTransaction(PartitionName name, ReplicaState leader) {
        LongTransaction open = evidence.longTransaction(name);
        long position = committed.getOrDefault(name, leader.logStartOffset());
        if (open == null || !standsAt(details, position, open.firstOffset())) {
            return null;
        }
        String place = " at offset " + open.firstOffset() + " of " + name;
        return new Setback(
                "transaction" + place,
                Sentences.of(open.phrase() + " has been open for " + duration(open.ageMs()) + place
                                + ", where the group stands; with read_committed it cannot pass")
                        + " " + open.end(),
                event(GroupCause.OPEN_TRANSACTION, open.ageMs(), null, open.phrase() + " held it back" + place),
                open.hangs() || (open.idleMs() >= ProgressFindings.RARE_COMMIT_MS && !writesElsewhere(leader)));
    }

    private boolean writesElsewhere(ReplicaState here) {
        long producer = openIn(here)
                .mapToLong(BlockingTransaction::producerId)
                .findAny()
                .orElseThrow();
        return evidence.leaders().values().stream()
                .flatMap(Setbacks::openIn)
                .anyMatch(open -> open.producerId() == producer && open.idleMs() < ProgressFindings.RARE_COMMIT_MS);
    }

    private static Stream<BlockingTransaction> openIn(ReplicaState state) {
        LeaderState leader = state.asLeader();
        return Stream.ofNullable(leader == null ? null : leader.openTransaction());
    }

    private @Nullable Setback pendingOffsets() {
        LongTransaction open = details.pendingOffsets()
                ? evidence.longOffsetTransaction(details.group().id())
                : null;
        return open == null
                ? null
                : new Setback(
                        "offsets of " + open.phrase(),
                        Sentences.of(open.phrase() + " has been open for " + duration(open.ageMs())
                                        + " with offsets of the group; a member that gets those partitions waits")
                                + " " + open.end(),
                        event(GroupCause.OPEN_TRANSACTION, open.ageMs(), null, open.phrase() + " held its offsets"),
                        open.hangs());
    }

    /** A slow member holds records. One that hangs loses its locks, and fetches nothing again. */
    private Setback unacknowledged(UnfinishedRecord record, boolean isAttended) {
        GroupMember holder = details.members().stream()
                .filter(member -> member.memberId().equals(record.memberId()))
                .findFirst()
                .orElse(null);
        String subject = "the record at offset " + record.offset() + " of " + record.partition();
        String who = holder == null ? "a member that has gone" : Sentences.member(holder);
        boolean isLeft = !isAttended && record.idleMs() >= ProgressFindings.SILENT_MS;
        String whereabouts = switch (record.state()) {
            case "ACQUIRED" -> who + " holds it and has not acknowledged it";
            case "ARCHIVING" -> "it waits for the dead-letter queue";
            default ->
                "it waits to be delivered again"
                        + (isLeft ? ", but the group has not fetched it for at least " + duration(record.idleMs()) : "")
                        + (holder == null ? "" : ". It was last held by " + who);
        };
        boolean fails = isLeft || record.full() || record.deliveryCount() > 1;
        return new Setback(
                subject,
                Sentences.of(subject + " has been unfinished for at least " + duration(record.ageMs())
                                + ", and was delivered " + count(record.deliveryCount(), "time") + ": " + whereabouts)
                        + (record.full() ? " No new record is delivered until it is finished." : ""),
                event(
                        GroupCause.UNACKNOWLEDGED_RECORD,
                        record.ageMs(),
                        holder,
                        subject + " held it back" + (holder == null ? "" : ", not acknowledged by " + who)),
                hasWaited(record.ageMs(), fails ? ProgressFindings.STALLED_MS : ProgressFindings.RARE_COMMIT_MS));
    }

    private @Nullable Setback deletedRecords(PartitionName name, PartitionBounds leader) {
        Long offset = committed.get(name);
        if (offset == null || offset >= leader.logStartOffset()) {
            return null;
        }
        // The leader was asked after the coordinator, and Kafka Streams deletes what it has just committed.
        if (details.group().members() > 0 && moved.contains(name)) {
            return null;
        }
        String clause = deleted(name, offset, leader.logStartOffset()) + " before the group committed them as read";
        return new Setback(
                deletedKey(name, offset),
                Sentences.of(clause),
                event(GroupCause.RECORDS_DELETED, 0, null, clause),
                details.topics().contains(name.topic())
                        && leader.logStartOffset() - offset > CommitMarks.MARKERS
                        && hasWaited(waitingMs.getOrDefault(name, 0L), ProgressFindings.STALLED_MS));
    }

    /** Whether the present members have had something of that age before them for so long. */
    private boolean hasWaited(long ageMs, long limitMs) {
        return details.group().members() != 0 && Math.min(ageMs, evidence.settledMs(details)) >= limitMs;
    }

    private @Nullable Setback missed(MissedRead read) {
        PartitionName name = new PartitionName(read.topic(), read.partition());
        if (!partitions.contains(name)) {
            return null;
        }
        return Optional.ofNullable(evidence.memberOf(details, read.clientId(), read.host()))
                .map(member -> Setback.past(
                        deletedKey(name, read.offset()),
                        event(
                                GroupCause.RECORDS_DELETED,
                                evidence.wallMs() - read.wallMs(),
                                new GroupMember("", member.clientId(), member.host()),
                                deleted(name, read.offset(), read.logStartOffset()) + " before "
                                        + Sentences.member(member) + " read them")))
                .orElse(null);
    }

    private static String deletedKey(PartitionName name, long offset) {
        return "deleted from offset " + offset + " of " + name;
    }

    private static String deleted(PartitionName name, long offset, long logStartOffset) {
        return "the records from offset " + offset + " of " + name + " (" + count(logStartOffset - offset, "offset")
                + ") were deleted";
    }

    private GroupEventReport event(GroupCause cause, long ageMs, @Nullable GroupMember member, String text) {
        return new GroupEventReport(
                evidence.wallMs() - ageMs, details.group().id(), false, cause.name(), member, -1, text);
    }
}
