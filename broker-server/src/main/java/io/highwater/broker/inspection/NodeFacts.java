package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.KnownCauses;
import io.highwater.broker.inspection.journal.PartitionReaders;
import io.highwater.broker.inspection.journal.RefusalReport;
import io.highwater.broker.inspection.journal.UnwrittenDeadLetters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one broker. What a {@link NodeQuery} has not asked for is empty.
 *
 * @param offlineReplicas how many of its replicas have failed
 * @param troubled the partitions that it leads and that are in trouble
 * @param more whether {@code troubled} or {@code topics} is cut
 * @param refusedClients null if it was not asked for
 */
public record NodeFacts(
        List<Directory> directories,
        int offlineReplicas,
        List<InspectionResponse.ReplicaAnswer> troubled,
        List<TopicUsage> topics,
        boolean more,
        List<PartitionReaders> readers,
        NodeHealth health,
        @Nullable RefusedClients refusedClients,
        List<Condition> conditions) {

    public NodeFacts with(RefusedClients others) {
        return new NodeFacts(directories, offlineReplicas, troubled, topics, more, readers, health, others, conditions);
    }

    /** The requests and connections that it has refused in the last minutes. */
    public record RefusedClients(
            List<RefusalReport> recent,
            List<KnownCauses.Cause> causes,
            List<UnwrittenDeadLetters.Loss> deadLetters,
            List<UnwrittenDeadLetters.Wait> waitingLetters) {
        /** Also repairs what another node has sent. */
        public RefusedClients {
            waitingLetters = waitingLetters == null ? List.of() : waitingLetters;
        }

        /** Without dead letters. */
        public RefusedClients(List<RefusalReport> recent, List<KnownCauses.Cause> causes) {
            this(recent, causes, List.of(), List.of());
        }
    }

    /**
     * A log directory. The sizes are those of its disk, from the question before, and -1 if they are not known.
     *
     * @param fullOf what fills the disk, in words; empty unless it is full
     */
    public record Directory(String path, boolean online, long freeBytes, long totalBytes, List<String> fullOf) {}

    /**
     * What one topic uses on this broker. The counters begin at 0 when the broker starts.
     *
     * @param bytes of its replicas here
     * @param leaderBytes of those that lead
     * @param leaderRecords their offsets from the log start to the high watermark
     */
    public record TopicUsage(
            String topic,
            long bytes,
            long leaderBytes,
            long leaderRecords,
            long recordsIn,
            long bytesIn,
            long bytesOut) {}
}
