package io.highwater.coordination.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Kafka's tables list an entry twice after its change could not be written, and was undone. */
final class DistinctMembers {
    private DistinctMembers() {}

    /** Removes the repeated members of the described groups, in place. */
    static <G, M> List<G> in(List<G> groups, Function<G, List<M>> members, Function<M, String> id) {
        for (G group : groups) {
            Set<String> seen = new HashSet<>();
            members.apply(group).removeIf(member -> !seen.add(id.apply(member)));
        }
        return groups;
    }
}
