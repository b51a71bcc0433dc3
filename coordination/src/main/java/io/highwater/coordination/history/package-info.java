/**
 * Why groups rebalance. {@link io.highwater.coordination.history.GroupHistory} follows the requests, responses and
 * records of the group coordinator and makes events of them. It only observes: no response depends on it.
 *
 * <p>Threads: those of its callers, under one short lock for each partition of {@code __consumer_offsets}.
 */
@NullMarked
package io.highwater.coordination.history;

import org.jspecify.annotations.NullMarked;
