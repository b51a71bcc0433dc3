package io.highwater.console.view;

import io.highwater.broker.inspection.AssignedMember;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.console.view.GroupsReport.GroupLag;
import io.highwater.console.view.GroupsReport.GroupState;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/** Computes the lag of groups from what their coordinators and the leaders of partitions answer. Pure. */
final class GroupMerge {
    /** More groups are not listed. */
    static final int MOST_GROUPS = 1_000;

    /** Nor further groups, once those in the list have so many offsets and assigned partitions. */
    static final int MOST_ENTRIES = 60_000;

    private static final Map<String, Comparator<GroupState>> COLUMNS = Map.of(
            "topics",
                    Comparator.comparing(group -> group.partitions().isEmpty()
                            ? ""
                            : group.partitions().get(0).topic()),
            "type", Comparator.comparing(GroupState::type, String.CASE_INSENSITIVE_ORDER),
            "state", Comparator.comparing(GroupState::state),
            "members", Comparator.comparingInt(GroupState::members),
            "lag", Comparator.comparingLong(GroupState::lag));

    private final ClusterImage image;
    private final Map<PartitionName, LogRange> ranges;

    /** By topic: how many of its partitions may have records. */
    private final Map<String, Integer> filled = new HashMap<>();

    private GroupMerge(ClusterImage image, Map<PartitionName, LogRange> ranges) {
        this.image = image;
        this.ranges = ranges;
    }

    /** The topics that groups have committed in, or are assigned. */
    static Set<String> topics(Map<Integer, GroupPages.Read> byCoordinator) {
        return byCoordinator.values().stream()
                .flatMap(read -> read.groups().stream())
                .flatMap(GroupMerge::topicsOf)
                .collect(Collectors.toSet());
    }

    private static Stream<String> topicsOf(CoordinatedGroup group) {
        return Stream.concat(group.committed().stream().map(Committed::topic), assignedTopics(group.assigned()))
                .distinct();
    }

    private static Stream<String> assignedTopics(List<AssignedMember> members) {
        return members.stream().flatMap(member -> member.partitions().stream()).map(PartitionName::topic);
    }

    /** With all groups. */
    static Covered<GroupsReport> merge(
            Map<Integer, GroupPages.Read> byCoordinator,
            Map<PartitionName, LogRange> ranges,
            ClusterImage image,
            long askedWallMs) {
        GroupMerge merge = new GroupMerge(image, ranges);
        List<GroupState> all = new ArrayList<>();
        Set<Integer> ready = new HashSet<>();
        byCoordinator.forEach((coordinator, read) -> {
            read.groups().forEach(group -> all.add(merge.state(coordinator, group)));
            if (read.isReady()) {
                ready.add(coordinator);
            }
        });
        Gaps gaps = new Gaps().coordinators(image, Topic.GROUP_METADATA_TOPIC_NAME, ready, "groups");
        boolean isComplete = gaps.at(askedWallMs).complete();
        boolean isCut = byCoordinator.values().stream().anyMatch(GroupPages.Read::isCut);
        gaps.when(isCut, "Some groups or offsets are missing: a coordinator has more than are read.");
        gaps.when(
                byCoordinator.values().stream()
                        .flatMap(read -> read.groups().stream())
                        .anyMatch(CoordinatedGroup::offsetsUnknown),
                "Some lags are not known: the offsets of a group could not be read.");
        gaps.when(
                all.stream().flatMap(group -> group.partitions().stream()).anyMatch(each -> each.lag() == null),
                "Some lags are not known: a leader is missing, or has not answered.");
        return new Covered<>(new GroupsReport(isCut, isComplete, all.size(), all), gaps.at(askedWallMs));
    }

    /** With a topic, the order by lag is that by the lag in this topic. */
    static Covered<GroupsReport> select(Covered<GroupsReport> all, Selection selection) {
        GroupsReport report = all.body();
        String topic = selection.topic();
        Stream<GroupState> matching = report.groups().stream()
                .filter(each -> selection.group() == null || each.id().equals(selection.group()))
                .filter(each -> selection.matches(each.id()))
                .filter(each -> topic == null || reads(each, topic));
        Map<String, Comparator<GroupState>> columns = new HashMap<>(COLUMNS);
        if (topic != null) {
            IdentityHashMap<GroupState, Long> lags = new IdentityHashMap<>();
            columns.put(
                    "lag", Comparator.comparingLong(group -> lags.computeIfAbsent(group, each -> lagIn(each, topic))));
        }
        List<GroupState> sorted = selection.sorted(matching, GroupState::id, columns, "-lag");
        int listed = 0;
        for (int entries = 0; listed < Math.min(sorted.size(), MOST_GROUPS) && entries < MOST_ENTRIES; listed++) {
            entries += entriesOf(sorted.get(listed));
        }
        return new Covered<>(
                new GroupsReport(
                        report.more() || listed < sorted.size(),
                        report.complete(),
                        report.total(),
                        List.copyOf(sorted.subList(0, listed))),
                new Gaps()
                        .and(all.coverage())
                        .cut(listed, sorted.size(), "groups")
                        .at(all.coverage().wallMs()));
    }

    static int entriesOf(GroupState group) {
        return 1
                + group.partitions().size()
                + group.assigned().stream()
                        .mapToInt(each -> each.partitions().size())
                        .sum();
    }

    static boolean readsOnly(GroupState group, Predicate<String> topics) {
        for (var each : group.partitions()) {
            if (!topics.test(each.topic())) {
                return false;
            }
        }
        return group.assigned().isEmpty() || assignedTopics(group.assigned()).allMatch(topics);
    }

    private static boolean reads(GroupState group, String topic) {
        return group.partitions().stream().anyMatch(each -> each.topic().equals(topic))
                || assignedTopics(group.assigned()).anyMatch(topic::equals);
    }

    private static long lagIn(GroupState group, String topic) {
        return group.partitions().stream()
                .filter(each -> each.topic().equals(topic))
                .mapToLong(each -> Objects.requireNonNullElse(each.lag(), 0L))
                .sum();
    }

    private int uncommitted(CoordinatedGroup group) {
        int all = topicsOf(group)
                .mapToInt(topic -> filled.computeIfAbsent(topic, this::countFilled))
                .sum();
        return all
                - (int) group.committed().stream()
                        .filter(each -> mayHaveRecords(each.topic(), each.partition()))
                        .count();
    }

    private int countFilled(String name) {
        TopicView topic = image.topic(name);
        return topic == null
                ? 0
                : (int) topic.partitions().stream()
                        .filter(each -> mayHaveRecords(name, each.index()))
                        .count();
    }

    private boolean mayHaveRecords(String topic, int partition) {
        LogRange range = ranges.get(new PartitionName(topic, partition));
        return image.partition(topic, partition) != null && (range == null || range.countFrom(0) > 0);
    }

    private GroupState state(int coordinator, CoordinatedGroup group) {
        List<GroupLag> partitions = new ArrayList<>();
        long sum = 0;
        for (Committed committed : group.committed()) {
            LogRange range = ranges.get(new PartitionName(committed.topic(), committed.partition()));
            Long lag = range == null ? null : range.lagOf(committed);
            sum += lag == null ? 0 : lag;
            partitions.add(new GroupLag(
                    committed.topic(),
                    committed.partition(),
                    committed.offset(),
                    range == null ? -1 : range.highWatermark(),
                    lag));
        }
        partitions.sort(Comparator.comparing(GroupLag::topic).thenComparingInt(GroupLag::partition));
        return new GroupState(
                group.id(),
                group.type(),
                group.state(),
                group.members(),
                coordinator,
                group.offsetsUnknown()
                                || (!partitions.isEmpty() && partitions.stream().allMatch(each -> each.lag() == null))
                        ? -1
                        : sum,
                uncommitted(group),
                List.copyOf(partitions),
                group.assigned());
    }
}
