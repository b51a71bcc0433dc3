/**
 * Keeps what clients create within the heap. Handlers ask {@link io.highwater.broker.limits.StateLimit} on any thread;
 * the thread of {@link io.highwater.broker.limits.LimitWatch} gives it the numbers.
 */
@NullMarked
package io.highwater.broker.limits;

import org.jspecify.annotations.NullMarked;
