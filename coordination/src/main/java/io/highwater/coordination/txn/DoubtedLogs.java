package io.highwater.coordination.txn;

import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The partitions of the state topic that may have lost committed records. Any thread.
 *
 * @param partitions a shard removes its own when it has stored its {@link DoubtedIds}
 * @param takesWrites whether a partition could store them now; after a power loss its followers come later
 */
record DoubtedLogs(Set<Integer> partitions, IntPredicate takesWrites) {}
