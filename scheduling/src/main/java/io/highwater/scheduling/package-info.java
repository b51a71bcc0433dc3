/** Threads, time, rates and retries, for all other modules. */
@NullMarked
package io.highwater.scheduling;

import org.jspecify.annotations.NullMarked;
