/** The timers of event loops, by the clock of their node. */
@NullMarked
package io.highwater.broker.time;

import org.jspecify.annotations.NullMarked;
