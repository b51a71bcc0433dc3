/**
 * One log directory: its lock, its identity ({@code meta.properties}), the names of the partition directories in it,
 * the offset checkpoints beside them and the marker of a clean shutdown. Used at start, at stop and by disk workers,
 * never by an event loop.
 */
@NullMarked
package io.highwater.storage.dir;

import org.jspecify.annotations.NullMarked;
