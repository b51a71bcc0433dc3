/** Fills the empty directories of one node from a backup. Main thread, and a pool for the logs. */
@NullMarked
package io.highwater.broker.backup.restore;

import org.jspecify.annotations.NullMarked;
