package io.highwater.coordination.group;

import io.highwater.coordination.runtime.StateRoom;

/**
 * The heap that one request would add to its group.
 *
 * @param groupBytes what the group has now
 */
public record GroupDemand(long bytes, StateRoom.Need need, long groupBytes) {
    /** Also of a request that the coordinator will refuse, because the group is not here. */
    public static final GroupDemand NONE = new GroupDemand(0, StateRoom.Need.UPKEEP, 0);
}
