package io.highwater.broker.backup.store;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a cluster just behind the cut.
 *
 * @param metadataOffset of the last metadata record that it has seen
 * @param tieredStore the address of the cluster's; null if it has none, or a plug-in
 */
public record BackupCatalog(
        long timeMs,
        long metadataOffset,
        @Nullable String tieredStore,
        ProtectiveSettings fileSettings,
        List<Topic> topics) {

    /** A topic, with its own settings and its partitions by index. */
    public record Topic(String name, String id, Map<String, String> settings, List<Partition> partitions) {
        /** Whether a coordinator keeps its state there. */
        public boolean isInternal() {
            return org.apache.kafka.common.internals.Topic.isInternal(name);
        }

        /** Whether its records are in a backup. Those of the coordinator of transactions would not fit the other logs. */
        public boolean isBackedUp() {
            return !name.equals(org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME);
        }
    }

    /** Without the replicas that a move was still adding. */
    public record Partition(int leader, int leaderEpoch, List<Integer> replicas) {}
}
