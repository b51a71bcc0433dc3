/** Queues in which clients take turns. JDK only, no clock. */
@NullMarked
package io.highwater.broker.limits.queue;

import org.jspecify.annotations.NullMarked;
