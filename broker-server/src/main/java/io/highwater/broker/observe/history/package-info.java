/**
 * The last hour as one broker has seen it, in memory. {@link io.highwater.broker.observe.history.HistorySampler} fills it
 * on the answer thread, and the console merges those of all brokers for its charts.
 */
@NullMarked
package io.highwater.broker.observe.history;

import org.jspecify.annotations.NullMarked;
