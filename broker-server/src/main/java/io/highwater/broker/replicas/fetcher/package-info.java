/**
 * Followers fetch from their leaders here.
 *
 * <p>Each fetcher runs on one event loop; other threads call only {@code ReplicaFetchers}. It passes responses to
 * {@code partition}, which decides what they mean for a log.
 *
 * <p>{@code SyncRound} holds the next fetch back until the records of a response are synced, if their topic asks for
 * that. For transactions, the fetcher goes on without the partitions of a {@code SyncGroup}.
 */
@NullMarked
package io.highwater.broker.replicas.fetcher;

import org.jspecify.annotations.NullMarked;
