package io.highwater.broker.observe.status;

import static io.highwater.text.Phrases.quoted;

import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.Note;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.journal.ClientAct;
import io.highwater.broker.inspection.journal.RecentCommits.Commit;
import io.highwater.broker.inspection.journal.RecentCommits.Rewind;
import io.highwater.coordination.history.MemberTopics;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a coordinator states about the members and the commits of one group. Pure.
 *
 * @param subscriptions by member id
 * @param commits the oldest first
 */
record GroupNotes(CoordinatedGroup group, Map<String, MemberTopics> subscriptions, List<Commit> commits, long nowMs) {
    private static final int MAX_MEMBERS = 20;

    /** Of one member's partitions in one topic, and of the partitions of the last commit. */
    private static final int MAX_LISTED = 12;

    /** An older one no longer explains what members read. */
    private static final long REWIND_MATTERS_MS = 3_600_000;

    /** An earlier client has probably ended. */
    private static final long RIVAL_MATTERS_MS = 30_000;

    /** The group's offsets may have been read a moment before the last commits. */
    private static final long SETTLED_MS = 5_000;

    /** Leaves out commits that were aborted, deleted, or replaced at another coordinator. */
    GroupNotes {
        Map<PartitionName, Long> stored = new TreeMap<>();
        group.committed().forEach(each -> stored.put(new PartitionName(each.topic(), each.partition()), each.offset()));
        commits = commits.stream()
                .filter(each -> nowMs - each.act().wallMs() < SETTLED_MS
                        || Objects.equals(
                                stored.get(new PartitionName(
                                        each.partition().topic(),
                                        each.partition().partition())),
                                each.offset()))
                .toList();
    }

    List<Note> all() {
        List<Note> notes = new ArrayList<>();
        differentSubscriptions().ifPresent(notes::add);
        lastRewind().ifPresent(notes::add);
        group.assigned().stream().limit(MAX_MEMBERS).map(this::member).forEachOrdered(notes::add);
        int unlisted = group.members() - Math.min(MAX_MEMBERS, group.assigned().size());
        if (unlisted > 0) {
            notes.add(new Note(
                    Cause.MEMBER,
                    "Members that are not listed here: " + unlisted
                            + ". kafka-consumer-groups.sh --describe --members --verbose has all."));
        }
        lastCommits().ifPresent(notes::add);
        return notes;
    }

    private Optional<Note> differentSubscriptions() {
        Map<MemberTopics, Long> counts =
                subscriptions.values().stream().collect(Collectors.groupingBy(each -> each, Collectors.counting()));
        if (counts.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(new Note(
                Cause.SUBSCRIPTIONS_DIFFER,
                "Its members subscribe to different topics: "
                        + Phrases.list(counts.entrySet().stream()
                                .map(each -> each.getValue() + " to " + each.getKey())
                                .sorted()
                                .toList())
                        + ". If they are different applications, give each its own group.id."));
    }

    private Note member(AssignedMember member) {
        MemberTopics wanted = subscriptions.getOrDefault(member.member().memberId(), MemberTopics.NONE);
        Map<String, List<Integer>> byTopic = member.partitions().stream()
                .collect(Collectors.groupingBy(
                        PartitionName::topic,
                        TreeMap::new,
                        Collectors.mapping(PartitionName::partition, Collectors.toList())));
        List<String> held = byTopic.entrySet().stream()
                .map(each -> (each.getValue().size() == 1 ? "partition " : "partitions ") + listed(each.getValue())
                        + " of " + quoted(each.getKey())
                        + (wanted.excludes(each.getKey()) ? " (to which it does not subscribe)" : ""))
                .toList();
        return new Note(
                Cause.MEMBER,
                "Member " + quoted(member.member().clientId()) + " on "
                        + member.member().host()
                        + (wanted.equals(MemberTopics.NONE) ? "" : " subscribes to " + wanted + ", and") + " has "
                        + (held.isEmpty() ? "no partition" : Phrases.list(held)) + ".");
    }

    private Optional<Note> lastCommits() {
        if (commits.isEmpty()) {
            return group.committed().isEmpty() || group.type().equalsIgnoreCase(GroupMembers.SHARE)
                    ? Optional.empty()
                    : Optional.of(new Note(Cause.LAST_COMMITS, "Its coordinator remembers no recent commit of it."));
        }
        Commit last = commits.get(commits.size() - 1);
        List<String> offsets = commits.stream()
                .filter(each -> each.act().equals(last.act()))
                .map(each ->
                        "offset " + each.offset() + " of " + each.partition().topicPartition())
                .toList();
        String way = switch (last.way()) {
            case AS_MEMBER -> "";
            case FROM_OUTSIDE -> ", without being a member";
            case IN_TRANSACTION -> ", in a transaction";
        };
        return Optional.of(new Note(
                Cause.LAST_COMMITS,
                last.act().phrase(nowMs) + " made its last commit" + way + ": " + listed(offsets) + "." + rival(last)
                        + oldestCommit(last)));
    }

    private String rival(Commit last) {
        ClientAct other = last.rival();
        return other == null || nowMs - other.wallMs() > RIVAL_MATTERS_MS
                ? ""
                : " " + other.phrase(nowMs) + " committed in "
                        + last.partition().topicPartition()
                        + " too. Clients that assign themselves a partition do not share it: each reads all of it.";
    }

    /** A client may commit some partitions and not others. */
    private String oldestCommit(Commit last) {
        Commit oldest = commits.get(0);
        return oldest.act().equals(last.act())
                ? ""
                : " The partition that has gone longest without one is "
                        + oldest.partition().topicPartition() + ": "
                        + oldest.act().phrase(nowMs) + " committed offset " + oldest.offset() + ".";
    }

    private Optional<Note> lastRewind() {
        List<Commit> rewound = commits.stream()
                .filter(each ->
                        each.rewind() != null && nowMs - rewindOf(each).act().wallMs() < REWIND_MATTERS_MS)
                .toList();
        long times = rewound.stream().mapToLong(each -> rewindOf(each).times()).sum();
        return rewound.stream()
                .max(Comparator.comparingLong(each -> rewindOf(each).act().wallMs()))
                .map(commit -> {
                    Rewind back = rewindOf(commit);
                    return new Note(
                            Cause.COMMIT_WENT_BACK,
                            back.act().wallMs(),
                            back.act().phrase(nowMs) + " moved the commit in "
                                    + commit.partition().topicPartition() + " back from offset " + back.fromOffset()
                                    + " to " + back.toOffset() + ". A member that begins there reads records again."
                                    + (times > 1 ? " Commits of the group have gone back " + times + " times." : ""));
                });
    }

    private static Rewind rewindOf(Commit commit) {
        return Objects.requireNonNull(commit.rewind());
    }

    private static String listed(List<?> items) {
        return items.stream().limit(MAX_LISTED).map(Object::toString).collect(Collectors.joining(", "))
                + (items.size() > MAX_LISTED ? " and " + (items.size() - MAX_LISTED) + " more" : "");
    }
}
