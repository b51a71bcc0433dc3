package io.highwater.console.view;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.GroupNames;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.observe.status.CoordinatedGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the groups of one coordinator, one limited answer after the other. */
final class GroupPages {
    /** No more is asked for after so many groups, offsets, members and assigned partitions together. */
    private static final int MOST_ENTRIES = 100_000;

    /** Of all coordinators together, because the node that asks keeps them on its heap. */
    private static final int MOST_ENTRIES_IN_ALL = 300_000;

    /** Of one coordinator in a search by name, of which several may run at once. */
    private static final int MOST_NAMED_ENTRIES = 10_000;

    /** No further page is asked for after so long. */
    private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** So much of a name counts as one more entry. */
    private static final int CHARS_PER_ENTRY = 64;

    private final Function<InspectionRequest, CompletionStage<@Nullable InspectionResponse>> coordinator;
    private final Executor merging;
    private final List<CoordinatedGroup> groups = new ArrayList<>();
    private final int mostEntries;
    private final @Nullable GroupNames names;
    private final LongSupplier clockNanos;
    private final long startNanos;
    private int entries;
    private boolean isCut;

    /**
     * What a coordinator has told.
     *
     * @param isReady false if an answer has not come, or if it is still loading
     * @param isCut whether a limit has left groups or offsets out
     */
    record Read(List<CoordinatedGroup> groups, boolean isReady, boolean isCut) {}

    /**
     * @param coordinator gives null if it does not answer
     * @param names null for all
     * @param brokers how many are read at the same time
     */
    GroupPages(
            Function<InspectionRequest, CompletionStage<@Nullable InspectionResponse>> coordinator,
            @Nullable GroupNames names,
            int brokers,
            LongSupplier clockNanos,
            Executor merging) {
        this.mostEntries = Math.min(names == null ? MOST_ENTRIES : MOST_NAMED_ENTRIES, MOST_ENTRIES_IN_ALL / brokers);
        this.names = names;
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
        this.coordinator = coordinator;
        this.merging = merging;
    }

    /** Once. */
    CompletionStage<Read> read() {
        String after = groups.isEmpty() ? null : groups.get(groups.size() - 1).id();
        return coordinator
                .apply(InspectionRequest.coordinatedGroups(after, names))
                .thenComposeAsync(
                        answer -> answer != null && add(answer.groups())
                                ? read()
                                : CompletableFuture.completedFuture(
                                        new Read(groups, answer != null && Gaps.isReady(answer), isCut)),
                        merging);
    }

    /** Returns whether to ask for the next page. */
    private boolean add(List<CoordinatedGroup> page) {
        int offsets = 0;
        int taken = 0;
        for (CoordinatedGroup group : page) {
            offsets += group.committed().size();
            boolean lacksOffsets = offsets >= CoordinatedGroups.MOST_OFFSETS;
            boolean lacksMembers = group.members() > 0 && group.assigned().isEmpty();
            if (taken > 0 && (lacksOffsets || lacksMembers)) {
                break; // the answer had no room left, so the next one begins with this group
            }
            isCut |= lacksOffsets;
            groups.add(group);
            entries += entriesOf(group);
            taken++;
        }
        boolean hasMore = taken < page.size() || taken >= CoordinatedGroups.MOST_GROUPS;
        boolean mayGoOn = entries < mostEntries && clockNanos.getAsLong() - startNanos < MOST_NANOS;
        isCut |= hasMore && !mayGoOn;
        return hasMore && mayGoOn;
    }

    private static int entriesOf(CoordinatedGroup group) {
        return 1
                + group.id().length() / CHARS_PER_ENTRY
                + group.committed().stream()
                        .mapToInt(each -> 1 + each.topic().length() / CHARS_PER_ENTRY)
                        .sum()
                + group.assigned().stream()
                        .mapToInt(each -> 1 + each.partitions().size())
                        .sum();
    }
}
