/**
 * Runs on nodes with a controller. Finds brokers whose process has ended, and fences them before their session times
 * out.
 *
 * <p>{@code FailureDetector} decides, {@code EarlyFencing} acts on an event loop of its own. It uses
 * {@code controlplane} to fence brokers and {@code peer} to connect to their listeners. {@code boot} passes the
 * heartbeats.
 */
@NullMarked
package io.highwater.broker.cluster.fencing;

import org.jspecify.annotations.NullMarked;
