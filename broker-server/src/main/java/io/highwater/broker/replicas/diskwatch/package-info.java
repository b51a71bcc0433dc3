/**
 * Writes back the records of each log directory, and finds disks that hang or crawl (ADR 33), as {@link
 * io.highwater.replication.DiskHealth} judges them.
 *
 * <p>Threads of its own, because an append to a hung disk blocks its event loop and holds its partition's lock.
 */
@NullMarked
package io.highwater.broker.replicas.diskwatch;

import org.jspecify.annotations.NullMarked;
