package io.highwater.console.view;

import io.highwater.broker.inspection.NodeFacts;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sizes and rates of topics, and the space of brokers.
 *
 * @param complete false if a broker has not answered, or has more topics than it lists
 * @param brokers those that have answered, by id
 * @param more whether more topics were selected than are listed
 * @param topics in the order of the {@link Selection}
 */
public record UsageReport(boolean complete, List<BrokerSpace> brokers, boolean more, List<TopicUsage> topics) {
    /**
     * The log directories of one broker.
     *
     * @param trouble what it says is wrong with it, as a clause; null if nothing is
     */
    public record BrokerSpace(
            int id,
            List<NodeFacts.Directory> directories,
            @Nullable String trouble) {}

    /**
     * One topic. Its records and bytes are -1 if none of its leaders has answered.
     *
     * @param records its committed offsets, also of markers and compacted records
     * @param bytes on the disks of its leaders
     * @param replicatedBytes on the disks of all its replicas
     * @param rates null until there are two answers to compare
     * @param unknownPartitions how many are not in its records, bytes and rates, because no leader has answered
     */
    public record TopicUsage(
            String name,
            long records,
            long bytes,
            long replicatedBytes,
            @Nullable Rates rates,
            int unknownPartitions) {}

    /** For each second, since an earlier answer. */
    public record Rates(double recordsIn, double bytesIn, double bytesOut) {}
}
