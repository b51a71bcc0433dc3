/**
 * The network side of the broker: listeners, connections, the order of responses, and limits for memory and
 * connections.
 *
 * <p>Each connection runs on one event loop; only the parts of {@code NetworkContext} are shared. Uses
 * {@code wire} for frames and messages, and passes requests to {@code api}.
 */
@NullMarked
package io.highwater.broker.net;

import org.jspecify.annotations.NullMarked;
