package io.highwater.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.status.CoordinatedGroups;
import io.highwater.console.TestImages;
import io.highwater.console.view.GroupsReport.GroupLag;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMergeTest {
    private static final ClusterImage IMAGE =
            new ImageBuilder().offset(1).topic(TestImages.topic("t", 3, 1)).build();

    @Test
    void lagIsNeverNegativeAndUnknownLagIsNotZero() {
        CoordinatedGroup group = new CoordinatedGroup(
                "g",
                "classic",
                "Empty",
                0,
                List.of(new Committed("t", 0, 7), new Committed("t", 1, 12), new Committed("t", 2, 5)),
                List.of());

        GroupsReport report = merge(List.of(group), 10, 11).body();

        assertThat(report.groups().get(0).lag()).isEqualTo(3);
        assertThat(report.groups().get(0).partitions())
                .containsExactly(
                        new GroupLag("t", 0, 7, 10, 3L),
                        new GroupLag("t", 1, 12, 11, 0L),
                        new GroupLag("t", 2, 5, -1, null));
    }

    @Test
    void aPartitionWithoutACommitCountsUnlessItIsKnownToBeEmpty() {
        assertThat(Stream.of(merge(groups(1, 1), 10, 0, 0), merge(groups(1, 1), 10, 0), merge(groups(1, 1), 10, 4, 4)))
                .extracting(each -> each.body().groups().get(0).uncommitted())
                .containsExactly(0, 1, 2);
    }

    @Test
    void groupsAreFilteredAndSortedBeforeTheyAreCut() {
        List<CoordinatedGroup> groups = new ArrayList<>(groups(10_000, 1));
        groups.add(
                new CoordinatedGroup("warehouse", "classic", "Empty", 0, List.of(new Committed("t", 0, 0)), List.of()));
        Covered<GroupsReport> all = merge(groups, 30, 0, 0);

        Covered<GroupsReport> first = GroupMerge.select(all, Selection.ALL);
        assertThat(first.body().groups()).hasSize(1_000).first().returns("warehouse", GroupsReport.GroupState::id);
        assertThat(first.body().more()).isTrue();
        assertThat(first.coverage().gaps()).containsExactly("Only 1,000 of 10,001 groups are listed.");
        Covered<GroupsReport> found = GroupMerge.select(all, new Selection("G09999", "name", "t", null));
        assertThat(found.body().groups())
                .extracting(GroupsReport.GroupState::id)
                .containsExactly("g09999");
        assertThat(found.coverage().complete()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0,1", "499,1", "500,1", "10000,3", "30,1000", "9,7000", "3,19999"})
    void aCoordinatorIsReadWholeInLimitedAnswers(int count, int offsets) {
        List<CoordinatedGroup> all = groups(count, offsets);

        assertThat(read(all)).isEqualTo(new GroupPages.Read(all, true, false));
    }

    @Test
    void whatCannotBeReadWholeIsCut() {
        assertThat(read(groups(1, 20_001)).isCut()).isTrue();
        assertThat(read(groups(200, 1_000)).isCut()).isTrue();
    }

    @Test
    void aSlowCoordinatorIsCut() {
        AtomicLong nanos = new AtomicLong();

        assertThat(read(groups(2_000, 1), () -> nanos.addAndGet(6_000_000_000L)))
                .isEqualTo(new GroupPages.Read(groups(1_000, 1), true, true));
    }

    @Test
    void offsetsThatCouldNotBeReadGiveNoLag() {
        Covered<GroupsReport> answer =
                merge(List.of(new CoordinatedGroup("g", "share", "Empty", 0, List.of(), List.of(), true)));

        assertThat(answer.body().groups().get(0).lag()).isEqualTo(-1);
        assertThat(answer.coverage().gaps()).singleElement().asString().contains("could not be read");
    }

    /** From a coordinator with the limits of {@link CoordinatedGroups}. */
    private static GroupPages.Read read(List<CoordinatedGroup> all) {
        return read(all, () -> 0);
    }

    private static GroupPages.Read read(List<CoordinatedGroup> all, LongSupplier clockNanos) {
        Function<InspectionRequest, CompletionStage<@Nullable InspectionResponse>> coordinator = request -> {
            String after = Objects.requireNonNullElse(request.groupsAfter(), "");
            List<CoordinatedGroup> page = new ArrayList<>();
            int room = CoordinatedGroups.MOST_OFFSETS;
            for (CoordinatedGroup each : all) {
                if (each.id().compareTo(after) > 0 && page.size() < CoordinatedGroups.MOST_GROUPS) {
                    List<Committed> offsets =
                            each.committed().stream().limit(room).toList();
                    room -= offsets.size();
                    page.add(new CoordinatedGroup(each.id(), each.type(), each.state(), 0, offsets, List.of()));
                }
            }
            return CompletableFuture.completedFuture(new InspectionResponse(
                    List.of(), List.of(), null, List.of(), page, List.of(), List.of(), null, List.of(), List.of(),
                    null));
        };
        return new GroupPages(coordinator, null, 3, clockNanos, Runnable::run)
                .read()
                .toCompletableFuture()
                .join();
    }

    /** @param ends of the first partitions; the leaders of the others are silent */
    private static Covered<GroupsReport> merge(List<CoordinatedGroup> groups, long... ends) {
        Map<PartitionName, LogRange> ranges = new HashMap<>();
        for (int i = 0; i < ends.length; i++) {
            ranges.put(new PartitionName("t", i), new LogRange(0, ends[i]));
        }
        return GroupMerge.merge(Map.of(2, new GroupPages.Read(groups, true, false)), ranges, IMAGE, 5);
    }

    private static List<CoordinatedGroup> groups(int count, int offsets) {
        List<Committed> committed = IntStream.range(0, offsets)
                .mapToObj(i -> new Committed("t", i, 1))
                .toList();
        return IntStream.range(0, count)
                .mapToObj(i -> new CoordinatedGroup("g%05d".formatted(i), "classic", "Empty", 0, committed, List.of()))
                .toList();
    }
}
