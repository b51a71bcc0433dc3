package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.GroupRequestContext;
import io.highwater.scheduling.Clock;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The groups that this broker coordinates, with what they have committed. Any thread. */
public final class CoordinatedGroups {
    /** More groups are not shown. */
    public static final int MOST_GROUPS = 500;

    /** More committed offsets of all groups together are not shown. */
    public static final int MOST_OFFSETS = 20_000;

    private static final short LIST_VERSION = 5;
    private static final short OFFSETS_BY_NAME_VERSION = 9;
    private static final short SHARE_OFFSETS_VERSION = 1;

    /** Less than other brokers wait for this one, so that a silent share coordinator hides only its own offsets. */
    private static final long SHARE_TIMEOUT_MS = 300;

    /** In the limit of an answer, a member counts as so many partitions. */
    private static final int MEMBER_WEIGHT = 10;

    private final GroupCoordination groups;
    private final int mostGroups;
    private final int mostOffsets;
    private final long offsetsTimeoutMs;
    private final int maxAssigned;
    private final Clock clock;

    /** Tells of so many as a page may show. */
    CoordinatedGroups(GroupCoordination groups, Clock clock) {
        this(groups, MOST_GROUPS, MOST_OFFSETS, SHARE_TIMEOUT_MS, MOST_OFFSETS, clock);
    }

    /** @param maxAssigned how many partitions of members an answer lists */
    CoordinatedGroups(
            GroupCoordination groups,
            int mostGroups,
            int mostOffsets,
            long offsetsTimeoutMs,
            int maxAssigned,
            Clock clock) {
        this.clock = clock;
        this.maxAssigned = maxAssigned;
        this.groups = groups;
        this.mostGroups = mostGroups;
        this.mostOffsets = mostOffsets;
        this.offsetsTimeoutMs = offsetsTimeoutMs;
    }

    /**
     * Some of the groups.
     *
     * @param isReady false if groups are still being loaded, or could not be loaded
     * @param isCut whether the last of the groups lacks offsets
     * @param asked those of {@code groups}, as they were listed
     * @param leftOut those beyond the limits
     * @param pendingOffsets those whose offsets an open transaction is about to change
     */
    record Listing(
            boolean isReady,
            boolean isCut,
            List<CoordinatedGroup> groups,
            List<ListedGroup> asked,
            List<ListedGroup> leftOut,
            Set<String> pendingOffsets) {
        static final Listing NONE = new Listing(true, false, List.of(), List.of(), List.of(), Set.of());
        static final Listing NOT_READY = new Listing(false, false, List.of(), List.of(), List.of(), Set.of());
    }

    /** Those with these ids, by id. Fails if the coordinator is closed. */
    CompletableFuture<Listing> matching(Predicate<String> ids) {
        return matching(ids, UnaryOperator.identity());
    }

    /** @param order gets them by id, and puts the most wanted first */
    CompletableFuture<Listing> matching(Predicate<String> ids, UnaryOperator<List<ListedGroup>> order) {
        if (!groups.isInUse()) {
            return CompletableFuture.completedFuture(
                    groups.loadFailures().isEmpty() ? Listing.NONE : Listing.NOT_READY);
        }
        return groups.listGroups(caller(ApiKeys.LIST_GROUPS, LIST_VERSION), new ListGroupsRequestData())
                .thenCompose(listed -> {
                    List<ListedGroup> wanted = order.apply(listed.groups().stream()
                            .filter(group -> ids.test(group.groupId()))
                            .distinct() // Kafka lists a group or offset twice after a change of it was undone
                            .sorted(Comparator.comparing(ListedGroup::groupId))
                            .toList());
                    Set<String> pending = ConcurrentHashMap.newKeySet();
                    return describe(wanted.subList(0, Math.min(wanted.size(), mostGroups)), pending)
                            .thenApply(found -> new Listing(
                                    listed.errorCode() == Errors.NONE.code(),
                                    found.stream()
                                                    .mapToInt(group ->
                                                            group.committed().size())
                                                    .sum()
                                            == mostOffsets,
                                    found,
                                    wanted.subList(0, found.size()),
                                    wanted.subList(found.size(), wanted.size()),
                                    pending));
                });
    }

    /** How many there are; the library's own gauges are up to a minute old. Fails while the coordinator loads. */
    CompletableFuture<Long> count() {
        if (!groups.isInUse()) {
            return CompletableFuture.completedFuture(0L);
        }
        return groups.listGroups(caller(ApiKeys.LIST_GROUPS, LIST_VERSION), new ListGroupsRequestData())
                .thenApply(listed -> {
                    Errors.forCode(listed.errorCode()).maybeThrow();
                    return (long) listed.groups().size();
                });
    }

    /** @param pending gets the groups whose offsets an open transaction is about to change */
    private CompletableFuture<List<CoordinatedGroup>> describe(List<ListedGroup> some, Set<String> pending) {
        CompletableFuture<Map<String, GroupMembers.Members>> members = GroupMembers.of(groups, some);
        List<CompletableFuture<Offsets>> offsets = some.stream()
                .map(group -> group.groupType().equalsIgnoreCase(GroupMembers.SHARE)
                        ? startOffsets(group)
                        : offsets(group, pending).thenApply(CoordinatedGroups::committed))
                .toList();
        return CompletableFuture.allOf(offsets.toArray(new CompletableFuture<?>[0]))
                .thenCombine(members, (done, found) -> put(some, found, offsets));
    }

    private List<CoordinatedGroup> put(
            List<ListedGroup> some,
            Map<String, GroupMembers.Members> members,
            List<CompletableFuture<Offsets>> offsets) {
        List<CoordinatedGroup> told = new ArrayList<>();
        int left = mostOffsets;
        int roomForMembers = maxAssigned;
        for (int i = 0; i < some.size() && left > 0; i++) {
            ListedGroup group = some.get(i);
            Offsets read = offsets.get(i).join();
            List<Committed> committed =
                    read.committed().stream().distinct().limit(left).toList();
            left -= committed.size();
            GroupMembers.Members found = members.get(group.groupId());
            List<AssignedMember> assigned = new ArrayList<>();
            if (found != null && roomForMembers > 0) {
                roomForMembers = list(found, assigned, roomForMembers);
            }
            told.add(new CoordinatedGroup(
                    group.groupId(),
                    group.groupType(),
                    group.groupState(),
                    found == null ? -1 : found.count(),
                    committed,
                    roomForMembers < 0 ? List.of() : assigned,
                    !read.isWhole()));
        }
        return told;
    }

    /** Returns the room that is left, which is negative if the members do not fit. */
    private static int list(GroupMembers.Members members, List<AssignedMember> target, int room) {
        int left = room;
        for (Iterator<AssignedMember> each = members.assigned().get().iterator(); left >= 0 && each.hasNext(); ) {
            AssignedMember member = each.next();
            target.add(member);
            left -= MEMBER_WEIGHT + member.partitions().size();
        }
        return left;
    }

    /** What could be read of a group's offsets. */
    record Offsets(List<Committed> committed, boolean isWhole) {
        static final Offsets UNKNOWN = new Offsets(List.of(), false);
    }

    static Offsets committed(OffsetFetchResponseGroup answer) {
        List<Committed> committed = new ArrayList<>();
        for (OffsetFetchResponseTopics topic : answer.topics()) {
            for (OffsetFetchResponsePartitions partition : topic.partitions()) {
                if (partition.committedOffset() >= 0) {
                    committed.add(new Committed(topic.name(), partition.partitionIndex(), partition.committedOffset()));
                }
            }
        }
        return new Offsets(committed, isAnswer(answer.errorCode()));
    }

    static Offsets started(DescribeShareGroupOffsetsResponseGroup answer) {
        List<Committed> committed = new ArrayList<>();
        boolean isWhole = isAnswer(answer.errorCode());
        for (var topic : answer.topics()) {
            for (var partition : topic.partitions()) {
                if (!isAnswer(partition.errorCode())) {
                    isWhole = false;
                } else if (partition.startOffset() >= 0) {
                    Long lag = partition.lag() < 0 ? null : partition.lag();
                    committed.add(
                            new Committed(topic.topicName(), partition.partitionIndex(), partition.startOffset(), lag));
                }
            }
        }
        return new Offsets(committed, isWhole);
    }

    /** What has been deleted is known to have no offsets. */
    private static boolean isAnswer(short errorCode) {
        return switch (Errors.forCode(errorCode)) {
            case NONE, GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION -> true;
            default -> false;
        };
    }

    private CompletableFuture<OffsetFetchResponseGroup> offsets(ListedGroup group, Set<String> pending) {
        OffsetFetchRequestGroup all =
                new OffsetFetchRequestGroup().setGroupId(group.groupId()).setTopics(null);
        GroupRequestContext caller = caller(ApiKeys.OFFSET_FETCH, OFFSETS_BY_NAME_VERSION);
        // A read of stable offsets waits until the coordinator's writes are committed, which they may never be.
        var late = new OffsetFetchResponseGroup().setErrorCode(Errors.REQUEST_TIMED_OUT.code());
        return clock.completeOnTimeout(groups.fetchOffsets(caller, all, true).copy(), late, offsetsTimeoutMs)
                .thenCompose(stable -> {
                    if (GroupCoordination.hasUnstable(stable)) {
                        pending.add(group.groupId());
                    } else if (stable.errorCode() == Errors.NONE.code()) {
                        return CompletableFuture.completedFuture(stable);
                    }
                    return groups.readOffsets(caller, all);
                })
                .exceptionally(failure -> late);
    }

    /** They are with the share coordinators, which may be other brokers. */
    private CompletableFuture<Offsets> startOffsets(ListedGroup group) {
        DescribeShareGroupOffsetsRequestGroup all = new DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group.groupId())
                .setTopics(null);
        return clock.completeOnTimeout(
                        groups.describeShareGroupOffsets(
                                        caller(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, SHARE_OFFSETS_VERSION), all)
                                .thenApply(CoordinatedGroups::started),
                        Offsets.UNKNOWN,
                        offsetsTimeoutMs)
                .exceptionally(failure -> Offsets.UNKNOWN);
    }

    static GroupRequestContext caller(ApiKeys api, short version) {
        return new GroupRequestContext(
                api,
                version,
                "highwater-status",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                "",
                SecurityProtocol.PLAINTEXT,
                0);
    }
}
