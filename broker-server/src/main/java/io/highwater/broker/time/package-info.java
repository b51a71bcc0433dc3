/** Timers on event loops, and points in time as people write them. */
@NullMarked
package io.highwater.broker.time;

import org.jspecify.annotations.NullMarked;
