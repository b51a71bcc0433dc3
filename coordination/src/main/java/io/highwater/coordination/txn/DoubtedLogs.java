package io.highwater.coordination.txn;

import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The logs that may have lost committed records. Any thread.
 *
 * @param partitions of the state topic, after any crash; a shard removes its own when it has stored its {@link DoubtedIds}
 * @param takesWrites whether a partition could store them now; after a power loss its followers come later
 */
record DoubtedLogs(Set<Integer> partitions, IntPredicate takesWrites) {}
