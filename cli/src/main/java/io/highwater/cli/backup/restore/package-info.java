/**
 * Fills the empty directories of one node from a backup. Main thread, and a pool for the logs.
 *
 * <p>{@code RestorePlan} decides what {@code NodeRestore} writes.
 */
@NullMarked
package io.highwater.cli.backup.restore;

import org.jspecify.annotations.NullMarked;
