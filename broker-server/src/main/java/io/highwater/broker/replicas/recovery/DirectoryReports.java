package io.highwater.broker.replicas.recovery;

import io.highwater.controlplane.PartitionView;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What this process has told the controller about the log directory of one replica. The metadata alone cannot show whether
 * the controller needs a report, because they lack those that are on their way. For the thread that applies images.
 */
final class DirectoryReports {
    /** The last real directory, not LOST: a report must not take back a hand-over that is on its way. */
    private @Nullable Uuid reported;

    private int sentInPartitionEpoch = -1;

    void onSent(Uuid directory, int partitionEpoch) {
        if (!directory.equals(PartitionView.LOST_DIRECTORY)) {
            reported = directory;
        }
        sentInPartitionEpoch = partitionEpoch;
    }

    /** Whether the controller has the replica in another directory than the actual one, or is about to. */
    boolean isWrong(Uuid actual, Uuid inMetadata) {
        return !actual.equals(inMetadata) || (reported != null && !actual.equals(reported));
    }

    /** Whether these metadata have led to a request already. */
    boolean hasSent(int partitionEpoch) {
        return sentInPartitionEpoch == partitionEpoch;
    }
}
