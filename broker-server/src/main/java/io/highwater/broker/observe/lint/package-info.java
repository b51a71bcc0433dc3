/**
 * Finds what makes records less safe than they could be: settings of topics, clients that do not wait for the copies,
 * brokers in one rack. Each finding is a log line and counts in a metric; the console lists them.
 */
@NullMarked
package io.highwater.broker.observe.lint;

import org.jspecify.annotations.NullMarked;
