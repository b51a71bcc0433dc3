package io.highwater.broker.backup;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.List;

/** The parts of a broker that a backup uses. */
public record BackupServices(
        String clusterId,
        LiveConfig config,
        ControlPlane controlPlane,
        Partitions partitions,
        TransactionCoordination transactions,
        Clock clock) {
    private static final long CATCH_UP_MS = 10_000;

    /** One while the cluster's restore is not finished. Its disks would fill otherwise, and nothing would say why. */
    public List<Condition> conditions() {
        String backup = config.current().getString("highwater.restored.from");
        return backup == null
                ? List.of()
                : List.of(Condition.trouble(
                        Cause.RESTORE_UNFINISHED,
                        "its restore",
                        "restored topics have no retention, compaction or tiering yet",
                        "When you have checked them, run: highwater restore " + Phrases.cut(backup)
                                + " --finish -c FILE --bootstrap-server HOST:PORT"));
    }

    int nodeId() {
        return config.current().nodeId();
    }

    /** Blocks. Older metadata would not seem to continue the last backup. */
    ClusterImage currentImage() throws TryAgainException {
        try {
            return controlPlane.awaitCurrentImage(CATCH_UP_MS);
        } catch (IOException e) {
            throw new TryAgainException("its metadata may be old: " + e.getMessage());
        }
    }
}
