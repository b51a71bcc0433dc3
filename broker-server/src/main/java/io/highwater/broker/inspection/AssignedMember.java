package io.highwater.broker.inspection;

import java.util.List;

/** A member of a group, and the partitions that it has now. */
public record AssignedMember(GroupMember member, List<PartitionName> partitions) {
    public AssignedMember seenBy(Sight sight) {
        return new AssignedMember(member, Sight.only(partitions, each -> sight.ofTopic(each.topic())));
    }
}
