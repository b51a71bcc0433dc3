package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupEventReport;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupMember;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.Note;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.UnfinishedRecord;
import io.highwater.broker.inspection.journal.MissedRead;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.broker.inspection.journal.RecentCommits;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.history.GroupEvent;
import io.highwater.coordination.history.GroupHistory;
import io.highwater.coordination.history.GroupProgress;
import io.highwater.coordination.history.MemberName;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/** Answers a {@link GroupQuery}. Any thread. */
final class GroupFactSource {
    /** Of a node that does not serve as a broker yet. */
    static final GroupFacts NOT_READY = GroupFacts.none(false);

    /** In one regular check. */
    private static final int MAX_CHECKED_GROUPS = 5_000;

    private static final int MAX_CHECKED_OFFSETS = 50_000;
    private static final long CHECK_TIMEOUT_MS = 3_000;
    private static final int MAX_HOLD_UPS = 3;
    private static final int MAX_UNFINISHED = 1_000;

    /** A job that has not committed for so long may have ended. */
    private static final long REPEATED_WITHIN_MS = 60_000;

    private final CoordinatedGroups groups;
    private final CoordinatedGroups groupsOfCheck;
    private final Clock clock;
    private final GroupHistory history;
    private final TrafficMetrics traffic;
    private final UnfinishedRecords unfinished;
    private final CommitMarks marks;
    private final Supplier<ClusterImage> image;

    GroupFactSource(
            GroupCoordination coordination,
            TrafficMetrics traffic,
            UnfinishedRecords unfinished,
            CommitMarks marks,
            Supplier<ClusterImage> image,
            Clock clock) {
        this.clock = clock;
        this.image = image;
        this.marks = marks;
        this.groups = new CoordinatedGroups(coordination, clock);
        this.groupsOfCheck = new CoordinatedGroups(
                coordination, MAX_CHECKED_GROUPS, MAX_CHECKED_OFFSETS, CHECK_TIMEOUT_MS, 0, clock);
        this.history = coordination.history();
        this.traffic = traffic;
        this.unfinished = unfinished;
    }

    /** Never fails. */
    CompletableFuture<GroupFacts> answer(GroupQuery query) {
        if (!query.asCoordinator()) {
            return CompletableFuture.completedFuture(facts(query, GroupFacts.none(true)));
        }
        GroupTurns turns = marks.turns();
        return (query.isCheck()
                        ? groupsOfCheck.matching(id -> true, turns::forCheck)
                        : groups.matching(
                                id -> query.group() == null || query.group().equals(id),
                                all -> turns.forAnswer(all, query.topic())))
                .thenApply(listing -> facts(query, listed(query, listing)))
                .exceptionally(failure -> facts(query, NOT_READY));
    }

    /** Only the groups. One that is left out is no gap if the check has cleared it. */
    private GroupFacts listed(GroupQuery query, CoordinatedGroups.Listing listing) {
        long nowMs = clock.wallMs();
        var commits = traffic.commits().since(nowMs - REPEATED_WITHIN_MS);
        int whole =
                listing.groups().size() - (listing.isCut() && listing.groups().size() > 1 ? 1 : 0);
        List<GroupDetails> found = listing.groups().stream()
                .limit(whole)
                .map(group -> details(
                        group,
                        listing.pendingOffsets().contains(group.id()),
                        progress(group, commits.getOrDefault(Phrases.cut(group.id()), List.of()), nowMs)))
                .filter(group -> query.topic() == null || reads(group, query.topic()))
                .toList();
        boolean isCut = listing.isCut() && listing.groups().size() == 1;
        int unlisted = 0;
        for (ListedGroup group : Stream.concat(listing.asked().stream().skip(whole), listing.leftOut().stream())
                .toList()) {
            GroupTurns.Result cleared = marks.turns().cleared(group);
            isCut |= cleared == null;
            unlisted += cleared != null
                            && (query.topic() == null || cleared.topics().contains(query.topic()))
                    ? 1
                    : 0;
        }
        List<String> cleared = listing.asked().stream()
                .filter(group -> !query.isCheck() && marks.turns().cleared(group) != null)
                .map(ListedGroup::groupId)
                .toList();
        return new GroupFacts(
                listing.isReady(),
                isCut,
                found,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                cleared,
                unlisted);
    }

    private GroupFacts facts(GroupQuery query, GroupFacts listed) {
        List<GroupDetails> found = listed.groups();
        Set<String> ids = query.group() == null
                ? found.stream().map(each -> each.group().id()).collect(Collectors.toSet())
                : Set.of(query.group());
        List<MissedRead> missed = traffic.missedReads().all().stream()
                .filter(read -> query.topic() == null || query.topic().equals(read.topic()))
                .toList();
        List<UnfinishedRecord> holding = unfinished.look().stream()
                .filter(each -> query.group() == null || query.group().equals(each.group()))
                .filter(each -> query.topic() == null
                        || query.topic().equals(each.partition().topic()))
                .limit(MAX_UNFINISHED)
                .toList();
        List<OffsetAnswer> answers = traffic.offsetAnswers().recent(clock.wallMs()).stream()
                .filter(each -> query.topic() == null || query.topic().equals(each.topic()))
                .filter(each -> query.group() == null
                        || each.group().isEmpty()
                        || each.group().equals(Phrases.cut(query.group())))
                .toList();
        return new GroupFacts(
                listed.ready(),
                listed.more(),
                found,
                reports(history.events().of(ids::contains)),
                missed,
                holding,
                answers,
                notes(query, found),
                listed.cleared(),
                listed.unlisted());
    }

    private List<Note> notes(GroupQuery query, List<GroupDetails> found) {
        long nowMs = clock.wallMs();
        ClusterImage now = image.get();
        String topic = query.topic();
        if (topic != null) {
            return TopicNotes.of(traffic.topicChanges().of(topic), now.topic(topic), nowMs);
        }
        if (query.group() == null || found.isEmpty()) {
            return List.of();
        }
        CoordinatedGroup group = found.get(0).group();
        List<RecentCommits.Commit> commits = traffic.commits().of(group.id()).stream()
                .filter(each -> now.topic(each.partition().topicId()) != null)
                .toList();
        return new GroupNotes(group, history.subscriptions(group.id()), commits, nowMs).all();
    }

    private static boolean reads(GroupDetails group, String topic) {
        return group.topics().contains(topic)
                || group.group().committed().stream()
                        .anyMatch(committed -> committed.topic().equals(topic));
    }

    private List<CommitProgress> progress(CoordinatedGroup group, List<RecentCommits.Commit> commits, long nowMs) {
        Map<PartitionName, RecentCommits.Commit> byName = new HashMap<>();
        commits.forEach(each -> byName.put(
                new PartitionName(each.partition().topic(), each.partition().partition()), each));
        return marks.of(group.id()).stream()
                .map(each -> {
                    RecentCommits.Commit last = byName.get(each.partition());
                    return last == null
                            ? each
                            : each.after(last.offset(), nowMs - last.act().wallMs());
                })
                .toList();
    }

    private GroupDetails details(CoordinatedGroup group, boolean hasPendingOffsets, List<CommitProgress> progress) {
        GroupProgress now = history.progress(group.id());
        if (now == null) {
            return new GroupDetails(group, List.of(), List.of(), null, List.of(), null, hasPendingOffsets, progress);
        }
        GroupEvent rebalance = now.rebalance();
        return new GroupDetails(
                group,
                now.topics(),
                now.members().stream()
                        .limit(GroupDetails.MAX_MEMBERS)
                        .map(GroupFactSource::member)
                        .toList(),
                rebalance == null ? null : report(rebalance),
                reports(now.holdUps().stream().limit(MAX_HOLD_UPS).toList()),
                now.status(),
                // A partition's first commit is not among the offsets of the group while it is pending.
                hasPendingOffsets || history.hasUnstableOffsets(group.id()),
                progress,
                now.refusedWith() == null ? null : now.refusedWith().name());
    }

    private static List<GroupEventReport> reports(List<GroupEvent> events) {
        return events.stream().map(GroupFactSource::report).toList();
    }

    private static GroupEventReport report(GroupEvent event) {
        MemberName member = event.member();
        return new GroupEventReport(
                event.wallMs(),
                event.group(),
                event.isRebalance(),
                event.cause().name(),
                member == null ? null : member(member),
                event.durationMs(),
                event.text());
    }

    private static GroupMember member(MemberName name) {
        return new GroupMember(name.memberId(), name.clientId(), name.host());
    }
}
