package io.highwater.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CoordinatedGroups;
import io.highwater.console.view.GroupsReport.GroupLag;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupMergeTest {
    @Test
    void lagIsNeverNegativeAndUnknownLagIsNotZero() {
        CoordinatedGroup group = new CoordinatedGroup(
                "g",
                "classic",
                "Empty",
                0,
                List.of(new Committed("t", 0, 7), new Committed("t", 1, 12), new Committed("t", 2, 5)),
                List.of());

        GroupsReport report = GroupMerge.merge(
                Map.of(2, List.of(group)),
                Map.of(new PartitionName("t", 0), new LogRange(0, 10), new PartitionName("t", 1), new LogRange(0, 11)),
                true);

        assertThat(report.groups().get(0).lag()).isEqualTo(3);
        assertThat(report.groups().get(0).partitions())
                .containsExactly(
                        new GroupLag("t", 0, 7, 10, 3L),
                        new GroupLag("t", 1, 12, 11, 0L),
                        new GroupLag("t", 2, 5, -1, null));
    }

    @Test
    void aCoordinatorThatTellsAsMuchAsItMayMayHaveMore() {
        List<Committed> offsets = IntStream.range(0, CoordinatedGroups.MOST_OFFSETS)
                .mapToObj(partition -> new Committed("t", partition, 1))
                .toList();

        assertThat(GroupMerge.merge(Map.of(1, groups(CoordinatedGroups.MOST_GROUPS)), Map.of(), true)
                        .more())
                .isTrue();
        assertThat(GroupMerge.merge(
                                Map.of(
                                        1,
                                        List.of(new CoordinatedGroup("g", "classic", "Empty", 0, offsets, List.of()))),
                                Map.of(),
                                true)
                        .more())
                .isTrue();
        assertThat(GroupMerge.merge(Map.of(1, groups(2), 2, groups(3)), Map.of(), true)
                        .more())
                .isFalse();
    }

    @Test
    void moreGroupsThanTheBoundAreNotListed() {
        GroupsReport report = GroupMerge.merge(Map.of(1, groups(GroupMerge.MOST_GROUPS + 1)), Map.of(), true);

        assertThat(report.more()).isTrue();
        assertThat(report.groups()).hasSize(GroupMerge.MOST_GROUPS);
    }

    private static List<CoordinatedGroup> groups(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new CoordinatedGroup("g" + i, "classic", "Empty", 0, List.of(), List.of()))
                .toList();
    }
}
