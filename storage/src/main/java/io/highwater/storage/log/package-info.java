/**
 * The log of one partition: appends, reads, truncation, retention and
 * recovery. Changes need the partition's lock, reads a {@code LogView}. Neighbours: {@code segment} below, {@code producer} and {@code epoch} beside.
 *
 * <p>{@code RollPolicy} decides when a segment rolls. {@code RetentionPolicy} decides which segments are deleted.
 */
@NullMarked
package io.highwater.storage.log;

import org.jspecify.annotations.NullMarked;
