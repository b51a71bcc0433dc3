/**
 * Finds event loops that are busy with one piece of work for too long, and partition locks that are held for too long:
 * both make clients wait.
 *
 * <p>The watched threads count what they do ({@link ThreadActivity}), which costs a few nanoseconds. {@link StallWatch}
 * reads the counters on its own thread. {@code net}, {@code peer} and {@code partition} update the counters.
 */
@NullMarked
package io.highwater.broker.metrics.watch;

import org.jspecify.annotations.NullMarked;
