package io.highwater.broker.backup;

import io.highwater.broker.backup.store.BackupId;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.txn.TransactionCoordination;

/** The parts of a broker that a backup uses. */
public record BackupServices(
        String clusterId,
        LiveConfig config,
        ControlPlane controlPlane,
        Partitions partitions,
        TransactionCoordination transactions) {

    int nodeId() {
        return config.current().nodeId();
    }

    String tag() {
        return BackupId.tagOf(clusterId);
    }
}
