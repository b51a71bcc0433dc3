package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.IsrChange;
import org.jspecify.annotations.Nullable;

/**
 * Which changes of in-sync replicas are asked for.
 *
 * @param partition of one partition only; null for all
 * @param broker of one broker only; -1 for all
 */
public record IsrFilter(@Nullable PartitionName partition, int broker) {
    /** Whether it is one of these. */
    public boolean accepts(IsrChange change) {
        return (broker < 0 || broker == change.broker())
                && (partition == null
                        || (partition.topic().equals(change.topic()) && partition.partition() == change.partition()));
    }
}
