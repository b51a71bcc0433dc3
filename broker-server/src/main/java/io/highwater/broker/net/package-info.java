/**
 * The network side of the broker: listeners, connections, the order of responses, and limits for memory and
 * connections.
 *
 * <p>Each connection runs on one event loop; only the parts of {@code NetworkContext} are shared. Uses
 * {@code wire} for frames and messages, and passes requests to {@code api}.
 *
 * <p>{@code ConnectionCapacity}, {@code AcceptQueue} and {@code ConnectionQueue} decide which connections are admitted
 * or evicted. {@code IdleTimeouts} closes idle connections. {@code StallCheck} finds connections that hold memory
 * without progress. {@code ReachedAddress} chooses the address that clients are told if none is advertised.
 * {@code ReadPause} has the reasons for which a connection does not read, and {@code NextRequest} the states of a
 * request that has not begun.
 */
@NullMarked
package io.highwater.broker.net;

import org.jspecify.annotations.NullMarked;
