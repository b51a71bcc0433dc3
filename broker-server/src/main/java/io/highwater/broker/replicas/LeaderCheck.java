package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.PartitionView;

/** May keep a replica from leading, although the controller has elected it. For the thread that applies images. */
@FunctionalInterface
public interface LeaderCheck {
    /** Holds no replica back. */
    LeaderCheck NONE = (partition, view, again) -> false;

    /**
     * Called with all metadata of a replica, before it gets its role. Returns true if it neither leads nor fetches yet.
     *
     * @param again causes another call; any thread
     */
    boolean holdsBack(Partition partition, PartitionView view, Runnable again);
}
