package io.highwater.broker.observe.status;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the groups to look at, if a coordinator has more than fit into one look. The regular check takes all in turns. An
 * answer takes those that the check has not cleared, and may leave the others out. Any thread.
 */
public final class GroupTurns {
    /** So long a check holds for a group with members. */
    private static final long ACTIVE_HOLDS_MS = 4 * CommitMarks.PERIOD_MS;

    private static final long IDLE_HOLDS_MS = 40 * CommitMarks.PERIOD_MS;

    private final LongSupplier monotonicMs;
    private final Map<String, Checked> checked = new ConcurrentHashMap<>();

    /**
     * What a check has found in one group.
     *
     * @param isSuspect whether it may be in trouble, or could not be checked
     * @param isActive whether it has members
     */
    public record Result(boolean isSuspect, boolean isActive, long lag, List<String> topics) {}

    private record Checked(long atMs, Result result) {}

    GroupTurns(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    public void onChecked(String group, Result result) {
        checked.put(group, new Checked(monotonicMs.getAsLong(), result));
    }

    /** The most overdue first, and of those that were never checked, the ones with members. It forgets all others. */
    List<ListedGroup> forCheck(List<ListedGroup> all) {
        checked.keySet().retainAll(all.stream().map(ListedGroup::groupId).collect(Collectors.toSet()));
        return sorted(all, group -> {
            Checked last = checked.get(group.groupId());
            boolean isActive = hasMembers(group) || (last != null && (last.result.isActive || last.result.isSuspect));
            return (last == null ? Long.MIN_VALUE : last.atMs) + (isActive ? 0 : IDLE_HOLDS_MS / 2);
        });
    }

    /** Those that are not cleared first, then those with members by their lag. */
    List<ListedGroup> forAnswer(List<ListedGroup> all, @Nullable String topic) {
        return sorted(all, group -> {
            Result last = cleared(group);
            if (last == null) {
                return Long.MIN_VALUE + (hasMembers(group) ? 0 : 1);
            }
            return topic != null && !last.topics.contains(topic) ? 2 : hasMembers(group) ? -last.lag : 1;
        });
    }

    /** Null unless a recent check has found nothing, and the group has not changed its state since. */
    @Nullable
    Result cleared(ListedGroup group) {
        Checked last = checked.get(group.groupId());
        return last == null
                        || last.result.isSuspect
                        || (hasMembers(group)
                                && !(last.result.isActive && group.groupState().equals("Stable")))
                        || monotonicMs.getAsLong() - last.atMs
                                > (last.result.isActive ? ACTIVE_HOLDS_MS : IDLE_HOLDS_MS)
                ? null
                : last.result;
    }

    private static boolean hasMembers(ListedGroup group) {
        return !group.groupState().equals("Empty") && !group.groupState().equals("Dead");
    }

    /** Each rank is taken once, because a check may change it meanwhile. */
    private static List<ListedGroup> sorted(List<ListedGroup> all, ToLongFunction<ListedGroup> rank) {
        return all.stream()
                .map(group -> Map.entry(group, rank.applyAsLong(group)))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }
}
