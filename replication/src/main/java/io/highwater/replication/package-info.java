/**
 * The decisions of one replica of a partition: which replicas are in sync, what is committed, where to truncate. The
 * classes are state machines: they get events and the time, and return values and
 * {@link io.highwater.replication.InSyncReplicasProposal}s. They do no I/O.
 *
 * <p>{@link io.highwater.replication.DiskHealth} judges a disk, on one thread. The package {@code health} decides for
 * whole brokers.
 *
 * <p>Guarded by the partition's lock. Neighbours: none; {@code broker.partition} and the simulation in the tests call
 * them.
 */
@NullMarked
package io.highwater.replication;

import org.jspecify.annotations.NullMarked;
