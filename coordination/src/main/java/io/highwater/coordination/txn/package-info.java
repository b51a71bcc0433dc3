/**
 * Transactions: the requests of {@link io.highwater.coordination.txn.TransactionCoordination}, and the state of each
 * transactional id in {@code __transaction_state}, with the bytes that Kafka writes there. {@code TransactionShard} has
 * the rules, by KIP-98 for old clients and KIP-890 for new ones; {@code MarkerSender} brings outcomes to partitions.
 *
 * <p>Neighbours: {@code coordination.runtime}, on which it stands; the broker implements
 * {@link io.highwater.coordination.txn.TransactionMarkers} and gives producer ids.
 *
 * <p>{@code DoubtedIds} decides which transactional ids get a new producer id after a crash. {@code OutcomeSearch}
 * finds how a transaction without a marker had ended.
 *
 * <p>A transaction is committed or aborted as a whole, consumers with {@code read_committed} get no aborted record, and
 * the last stable offset does not pass an open transaction. A client with no rival and no timeout never gets a fatal
 * error. {@code TransactionInvariants} checks this after every event of a simulation in which coordinators, leaders and
 * clients crash, and markers are late, lost or come twice.
 */
@NullMarked
package io.highwater.coordination.txn;

import org.jspecify.annotations.NullMarked;
