/**
 * Runs everything that may wait for a disk, so that no event loop has to wait: flushes, recovery, deletion, reads that
 * are not in memory, and periodic tasks. {@link io.highwater.broker.disk.WriteBack} counts what waits for each disk.
 *
 * <p>Has its own threads: {@code highwater-disk-N} for all log directories, and others for each. {@code ReadSequence}
 * moves a request between those of its directories. Used by {@code broker.partition} and {@code broker.replicas}.
 *
 * <p>{@code SyncQueue} has the syncs that writes wait for. {@code WritePace} decides how long writers wait for a slow
 * disk, and {@code ParallelSyncs} how many logs are written back at once.
 */
@NullMarked
package io.highwater.broker.disk;

import org.jspecify.annotations.NullMarked;
