package io.highwater.coordination.txn;

import io.highwater.storage.producer.VerificationGuards;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.jspecify.annotations.Nullable;

/**
 * One client process: takes a transactional id and writes one transaction after the other, until another client has the
 * id or the process dies.
 */
final class TransactionalClient {
    private static final int RETRY_MS = 50;
    private static final int REQUEST_TIMEOUT_MS = 300;
    private static final int LATE_MS = 1_000;
    private static final int LONGER_THAN_A_RUN_MS = 900_000;

    private final TransactionSimulation simulation;
    private final VirtualTime time;
    private final String id;

    /** Whether it speaks the versions with a new epoch for each transaction. */
    private final boolean isNew;

    private Producer producer = Producer.NONE;

    /** The next one of each partition in the present epoch. */
    private final Map<SimulatedPartition, Integer> sequences = new HashMap<>();

    /** One record, and how many its transaction gets after it. */
    private record Write(ClientTransaction transaction, SimulatedPartition partition, long record, int left) {}

    TransactionalClient(TransactionSimulation simulation, String id, boolean isNew) {
        this.simulation = simulation;
        this.time = simulation.time;
        this.id = id;
        this.isNew = isNew;
    }

    private short version() {
        return isNew ? TransactionState.BUMPS_EPOCH : 0;
    }

    private boolean isUnrivalled() {
        return id.equals(TransactionSimulation.UNRIVALLED_ID);
    }

    /** A coordinator that was replaced and does not know it takes a newer epoch for a rival's, as in Kafka. */
    private SimulatedRuntime coordinator() {
        return isUnrivalled() ? simulation.coordinator() : simulation.someCoordinator();
    }

    private int timeoutMs() {
        return isUnrivalled() ? LONGER_THAN_A_RUN_MS : TransactionSimulation.TIMEOUT_MS;
    }

    private void goOnAs(Producer next) {
        if (!next.equals(producer)) {
            sequences.clear();
        }
        producer = next;
    }

    /** Sends a request once. It is executed within that time; it or its answer may be lost. */
    private <T> void send(int withinMs, Supplier<CompletableFuture<T>> request, Consumer<T> then) {
        time.after(simulation.random.nextInt(withinMs), () -> {
            if (!simulation.fails(5)) {
                var unused = request.get()
                        .whenComplete((answer, failure) -> time.after(simulation.random.nextInt(10), () -> {
                            if (failure != null) {
                                checkIsRefusal(failure);
                            } else if (!simulation.fails(5)) {
                                then.accept(answer);
                            }
                        }));
            }
        });
    }

    /**
     * Sends a request until there is an answer. Old clients rely on the order of their connection: a request that is
     * sent again is not executed later. That of a new one may be.
     */
    private <T> void ask(Supplier<CompletableFuture<T>> request, Consumer<T> then) {
        boolean[] over = new boolean[1];
        // A late copy of a client's first request looks like a rival.
        boolean mayBeLate = isNew && !(isUnrivalled() && producer.equals(Producer.NONE));
        send(mayBeLate && simulation.fails(10) ? LATE_MS : 10, request, answer -> {
            if (!over[0]) {
                over[0] = true;
                then.accept(answer);
            }
        });
        time.after(REQUEST_TIMEOUT_MS, () -> {
            if (!over[0]) {
                over[0] = true;
                ask(request, then);
            }
        });
    }

    private static void checkIsRefusal(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (!(cause instanceof ApiException)) {
            throw new IllegalStateException("a request fails", cause);
        }
    }

    /** @param caller what it was before, if it had the id */
    void init(@Nullable Producer caller) {
        ask(() -> coordinator().write(shard -> shard.initProducer(id, timeoutMs(), caller)), answer -> {
            if (answer.error() == Errors.CONCURRENT_TRANSACTIONS) {
                time.after(RETRY_MS, () -> init(caller));
            } else if (answer.error() == Errors.NONE) {
                goOnAs(answer.producer());
                begin();
            } else {
                onFatalError("InitProducerId", answer.error());
            }
        });
    }

    private void begin() {
        if (simulation.isWanted(id)) {
            ClientTransaction transaction = simulation.newTransaction();
            int pauseMs = simulation.fails(5) ? 2 * TransactionSimulation.TIMEOUT_MS : 50;
            time.after(simulation.random.nextInt(pauseMs), () -> write(transaction, 1 + simulation.random.nextInt(4)));
        }
    }

    private void write(ClientTransaction transaction, int left) {
        if (!isUnrivalled() && simulation.fails(2)) {
            time.after(
                    simulation.random.nextInt(2 * TransactionSimulation.TIMEOUT_MS), () -> simulation.startClient(id));
            return; // the process dies, and comes back later
        }
        if (left == 0) {
            boolean aborts = simulation.fails(25);
            end(transaction, aborts ? TransactionResult.ABORT : TransactionResult.COMMIT, false);
            return;
        }
        write(new Write(transaction, simulation.somePartition(), simulation.newRecord(), left - 1));
    }

    /** Old clients add the partition before they write; for new ones its leader does. */
    private void write(Write write) {
        if (isNew) {
            produce(write);
        } else {
            ask(() -> add(producer, write.partition), error -> {
                if (error == Errors.NONE) {
                    produce(write);
                } else {
                    onRefusal(write, error);
                }
            });
        }
    }

    private void produce(Write write) {
        Producer writer = producer;
        int sequence = sequences.getOrDefault(write.partition, 0);
        Supplier<CompletableFuture<Errors>> request = () -> verifyAndAppend(writer, sequence, write);
        if (simulation.fails(4)) {
            send(LATE_MS, request, error -> {});
            time.after(REQUEST_TIMEOUT_MS, () -> end(write.transaction, TransactionResult.ABORT, true));
            return; // the client gives up, but the partition may still get the record
        }
        ask(request, error -> {
            if (error == Errors.NONE) {
                write.transaction.acknowledged.add(write.record);
                sequences.put(write.partition, sequence + 1);
                write(write.transaction, write.left);
            } else {
                onRefusal(write, error);
            }
        });
    }

    private void onRefusal(Write write, Errors error) {
        switch (error) {
            case CONCURRENT_TRANSACTIONS, NOT_LEADER_OR_FOLLOWER -> time.after(RETRY_MS, () -> write(write));
            case TRANSACTION_ABORTABLE, INVALID_TXN_STATE, OUT_OF_ORDER_SEQUENCE_NUMBER ->
                end(write.transaction, TransactionResult.ABORT, true);
            default -> fenced("a write", error);
        }
    }

    private void onFatalError(String request, Errors error) {
        if (isUnrivalled()) {
            simulation.fatalError = request + " of " + producer + " gets " + error;
        }
    }

    /** A new client may go on with a new epoch, unless another client has the id. */
    private void fenced(String request, Errors error) {
        onFatalError(request, error);
        if (isNew) {
            init(producer);
        }
    }

    private CompletableFuture<Errors> add(Producer writer, SimulatedPartition partition) {
        return coordinator().write(shard -> shard.addPartitions(id, writer, List.of(partition.name), version()));
    }

    /** What the partition's leader does: before the first record of a transaction, it asks the coordinator. */
    private CompletableFuture<Errors> verifyAndAppend(Producer writer, int sequence, Write write) {
        SimulatedPartition partition = write.partition;
        int leaderEpoch = partition.leaderEpoch();
        long guard = partition.beginVerification(writer, sequence, isNew);
        Supplier<CompletableFuture<Errors>> append =
                () -> partition.append(leaderEpoch, writer, sequence, guard, write.transaction, write.record);
        if (guard == VerificationGuards.NONE) {
            return append.get();
        }
        // One that leads no more, and does not know it, would verify an old client's transaction that has ended.
        CompletableFuture<Errors> verified = isNew
                ? add(writer, partition)
                : simulation
                        .coordinator()
                        .read(shard -> shard.verify(id, writer, List.of(partition.name)))
                        .thenApply(errors -> errors.getOrDefault(partition.name, Errors.UNKNOWN_SERVER_ERROR));
        return verified.thenCompose(simulation::late)
                .thenCompose(error -> error == Errors.NONE ? append.get() : CompletableFuture.completedFuture(error));
    }

    /** @param renews whether something went wrong, so that the client needs a new epoch */
    private void end(ClientTransaction transaction, TransactionResult result, boolean renews) {
        Producer ending = producer;
        transaction.asksToCommit |= result == TransactionResult.COMMIT;
        ask(() -> coordinator().write(shard -> shard.end(id, ending, result, version())), answer -> {
            switch (answer.error()) {
                case NONE -> {
                    simulation.onEnd(id, transaction, result);
                    goOnAs(isNew ? answer.producer() : producer);
                    if (renews) {
                        init(producer);
                    } else {
                        begin();
                    }
                }
                case CONCURRENT_TRANSACTIONS -> time.after(RETRY_MS, () -> end(transaction, result, renews));
                default -> fenced("EndTxn", answer.error());
            }
        });
    }
}
