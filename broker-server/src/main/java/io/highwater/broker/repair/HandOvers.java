package io.highwater.broker.repair;

import io.highwater.broker.partition.Partition;
import io.highwater.replication.RepairRules;
import io.highwater.storage.damage.Damage;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Remembers the damage for which a replica has given up its leadership. Any thread. */
final class HandOvers {
    private final Partition partition;
    private final Surroundings around;

    /** Guarded by this. */
    private final Set<Damage> handedOverFor = new HashSet<>();

    HandOvers(Partition partition, Surroundings around) {
        this.partition = partition;
        this.around = around;
    }

    /** Lets another replica lead, if this one does and the rules say so. */
    synchronized void ifDue() {
        Set<Damage> known = partition.log().damage().list().stream()
                .filter(damage -> !damage.isEmpty())
                .collect(Collectors.toSet());
        handedOverFor.retainAll(known);
        boolean isDue = known.stream()
                .anyMatch(damage -> RepairRules.handsOver(
                        !handedOverFor.contains(damage), damage.endOffset(), partition.highWatermark()));
        if (isDue && around.handOver()) {
            handedOverFor.addAll(known);
        }
    }
}
