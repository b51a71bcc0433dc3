package io.highwater.coordination.txn;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.requests.TransactionResult;
import org.jspecify.annotations.Nullable;

/** What must be true of transactions after every event, whatever faults occur. */
final class TransactionInvariants {
    private TransactionInvariants() {}

    /** @param counterexample finds what violates the sentence, or null */
    record Invariant(String sentence, Function<TransactionSimulation, @Nullable String> counterexample) {}

    static final Invariant COMMITS_ARE_ATOMIC = ofTransactions(
            "either all records of a transaction are committed or none",
            transaction -> !transaction.read.isEmpty() && !transaction.aborted.isEmpty());

    static final Invariant NO_ABORTED_RECORD_IS_READ = ofTransactions(
            "consumers get records only of transactions that their client has asked to commit",
            transaction -> !transaction.read.isEmpty() && !transaction.asksToCommit);

    static final Invariant NO_COMMITTED_RECORD_IS_LOST = ofTransactions(
            "no record is aborted whose client was told that its transaction is committed",
            transaction -> transaction.told == TransactionResult.COMMIT && !transaction.aborted.isEmpty());

    static final Invariant RECORDS_ARE_READ_ONCE =
            ofTransactions("consumers get each record once", transaction -> transaction.repeated != null);

    static final Invariant OPEN_TRANSACTIONS_ARE_NOT_PASSED = new Invariant(
            "the last stable offset does not pass an open transaction",
            simulation -> simulation.partitions.stream()
                    .map(SimulatedPartition::openBelowLastStableOffset)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null));

    static final Invariant CLIENTS_LIVE = new Invariant(
            "a client with no rival and no timeout never gets a fatal error", simulation -> simulation.fatalError);

    static final List<Invariant> ALL = List.of(
            COMMITS_ARE_ATOMIC,
            NO_ABORTED_RECORD_IS_READ,
            NO_COMMITTED_RECORD_IS_LOST,
            RECORDS_ARE_READ_ONCE,
            OPEN_TRANSACTIONS_ARE_NOT_PASSED,
            CLIENTS_LIVE);

    private static Invariant ofTransactions(String sentence, Predicate<ClientTransaction> isViolated) {
        return new Invariant(
                sentence,
                simulation -> simulation.changed.stream()
                        .filter(isViolated)
                        .findFirst()
                        .map(ClientTransaction::toString)
                        .orElse(null));
    }
}
