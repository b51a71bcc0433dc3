package io.highwater.broker.replicas.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.storage.damage.Damage;

/** Gets the findings in this broker's replicas. Called on any thread, without the partition's lock; must return quickly. */
@FunctionalInterface
public interface DamageListener {
    /** The damage has been added to that of the replica's log, or was there when the replica got its first role. */
    void onDamageFound(Partition partition, Damage damage);
}
