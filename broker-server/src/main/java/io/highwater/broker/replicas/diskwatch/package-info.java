/**
 * Writes back the records of each log directory, finds disks that hang or crawl, and lets other brokers take over (ADR
 * 33). It acts on what {@link io.highwater.replication.DiskHealth} and {@link io.highwater.replication.DiskHandover}
 * decide.
 *
 * <p>Threads of its own, because an append to a hung disk blocks its event loop and holds its partition's lock.
 */
@NullMarked
package io.highwater.broker.replicas.diskwatch;

import org.jspecify.annotations.NullMarked;
