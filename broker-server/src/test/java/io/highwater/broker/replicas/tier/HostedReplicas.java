package io.highwater.broker.replicas.tier;

import io.highwater.broker.partition.Partition;
import io.highwater.tiering.TieredReplica;

/** Gives tests of other packages a partition as tiering sees it. */
public final class HostedReplicas {
    private HostedReplicas() {}

    public static TieredReplica of(Partition partition) {
        return new HostedReplica(partition);
    }
}
