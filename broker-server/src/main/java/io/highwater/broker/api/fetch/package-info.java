/**
 * Fetch requests: sessions, waiting for records, and responses without copied records.
 *
 * <p>Runs on the event loop of the connection, also after a wait. {@code broker.partition} reads the records, {@code
 * broker.disk} loads those that are not in memory, {@code wire.frame} writes them.
 *
 * <p>{@code FetchDecision} lists when a fetch is answered. {@code ReadReplicas} chooses the replica that a consumer
 * reads from.
 */
@NullMarked
package io.highwater.broker.api.fetch;

import org.jspecify.annotations.NullMarked;
