/**
 * All replicas of this broker. {@link io.highwater.broker.replicas.Partitions} follows the metadata: it creates, opens,
 * moves and deletes replicas in the log directories, gives each {@link io.highwater.broker.partition.Partition} its
 * role, and runs the periodic tasks. Changes are made by one thread, {@code highwater-partitions}; lookups by any
 * thread, without a lock.
 *
 * <p>Neighbours: {@code broker.partition} is one replica and does not know this package; {@code broker.disk} does what
 * is slow.
 *
 * <p>{@code ReplicaPlacement} chooses the log directory of a new replica. {@code DataDirectory} decides whether an
 * error concerns a request, a log or its directory. {@code CurrentSettings} decides whether a topic's settings allow
 * its logs to open. {@code PeriodicTasks} schedules flushes, checkpoints and retention. {@code LateTransactions}
 * decides when an open transaction is reported as late. {@code CleanClose} decides whether a stop marks a directory as
 * clean.
 */
@NullMarked
package io.highwater.broker.replicas;

import org.jspecify.annotations.NullMarked;
