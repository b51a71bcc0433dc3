/**
 * The nodes of {@code highwater cluster}, of the demo and of the lesson: background processes on this machine, whose
 * state is in one folder. Runs on the main thread of a command, except {@code StopFile}.
 */
@NullMarked
package io.highwater.cli.local;

import org.jspecify.annotations.NullMarked;
