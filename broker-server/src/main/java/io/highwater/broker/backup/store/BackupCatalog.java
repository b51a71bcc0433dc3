package io.highwater.broker.backup.store;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a cluster just behind the cut.
 *
 * @param metadataOffset of the last metadata record that it has seen
 * @param tieredStore the address of the cluster's; null if it has none, or a plug-in
 * @param brokersWithSettings those that have dynamic settings of their own
 */
public record BackupCatalog(
        long timeMs,
        long metadataOffset,
        @Nullable String tieredStore,
        List<Integer> brokersWithSettings,
        List<Topic> topics) {

    /** A topic, with its own settings and its partitions by index. */
    public record Topic(String name, String id, Map<String, String> settings, List<Partition> partitions) {
        /** Whether its records are in a backup. Those of the coordinator of transactions would not fit the logs. */
        public boolean hasLogs() {
            return !name.equals(org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME);
        }

        /** Whether it has the positions of groups. */
        public boolean holdsGroups() {
            return hasLogs() && org.apache.kafka.common.internals.Topic.isInternal(name);
        }
    }

    /** Without the replicas that a move was still adding. */
    public record Partition(int leader, int leaderEpoch, List<Integer> replicas) {}
}
