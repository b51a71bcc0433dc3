package io.highwater.broker.recopy;

import io.highwater.controlplane.PartitionView;
import io.highwater.storage.dir.DiskSpace;
import org.apache.kafka.common.Uuid;

/** When a replica may give up its log for a new copy, and when it needs the old one no more. */
public final class RecopyRules {
    /** Of the disk, one part in so many stays free for the records that arrive meanwhile. */
    private static final int SPARE_PARTS = 50;

    private RecopyRules() {}

    /** Whether another replica has all committed records, and leads or can lead at once. */
    public static boolean hasSource(PartitionView view, int nodeId) {
        return view.leader() != PartitionView.NO_LEADER
                && view.inSyncReplicas().stream().anyMatch(other -> other != nodeId && !view.isHandedOver(other));
    }

    /** Whether another replica leads, and the controller would not elect this one. */
    public static boolean mayEmpty(PartitionView view, int nodeId) {
        // Metadata versions before 3.7 have no directories, and no eligible leaders outside the ISR.
        boolean hasNoDirectory = view.directoryOf(nodeId).equals(Uuid.ZERO_UUID)
                && view.eligibleLeaderReplicas().isEmpty();
        return hasSource(view, nodeId)
                && !view.inSyncReplicas().contains(nodeId)
                && (view.isHandedOver(nodeId) || hasNoDirectory);
    }

    /** Whether the new copy is in sync and may be elected. */
    public static boolean isComplete(PartitionView view, int nodeId) {
        return view.inSyncReplicas().contains(nodeId) && !view.isHandedOver(nodeId);
    }

    /** Whether copies of {@code neededBytes} fit beside the old logs. */
    public static boolean fits(long neededBytes, DiskSpace disk) {
        return neededBytes + Math.min(neededBytes, disk.totalBytes() / SPARE_PARTS) <= disk.usableBytes();
    }
}
