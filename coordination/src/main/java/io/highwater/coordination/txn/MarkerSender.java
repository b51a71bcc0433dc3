package io.highwater.coordination.txn;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the markers of decided transactions to all their partitions, trying again for as long as it takes, and reports
 * each transaction that has them all. It belongs to one shard and one term of leadership: the next leader sends the
 * markers again, under its own epoch. It holds no more transactions than are decided and incomplete, one for each id.
 * Any thread.
 */
final class MarkerSender {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerSender.class);

    private final TransactionMarkers markers;
    private final IntSupplier coordinatorEpoch;
    private final Completion completion;
    private final Executor retries;
    private final Map<String, Delivery> deliveries = new ConcurrentHashMap<>();

    /** Writes to the log that a transaction is complete. */
    @FunctionalInterface
    interface Completion {
        /** Fails if the log refuses the record; then it is asked again. */
        CompletionStage<Void> complete(String id, TransactionState decided);
    }

    /**
     * Sends nothing yet.
     *
     * @param coordinatorEpoch leader epoch of the shard's partition
     * @param retries runs a task after a short while
     */
    MarkerSender(TransactionMarkers markers, IntSupplier coordinatorEpoch, Completion completion, Executor retries) {
        this.markers = markers;
        this.coordinatorEpoch = coordinatorEpoch;
        this.completion = completion;
        this.retries = retries;
    }

    /** The outcome in {@code decided} is committed. Does nothing if its markers are on their way. */
    void send(String id, TransactionState decided) {
        Delivery delivery = new Delivery(id, decided, coordinatorEpoch.getAsInt());
        Delivery present = deliveries.merge(
                id, delivery, (former, latest) -> former.decided.isSameRecordAs(decided) ? former : latest);
        if (present == delivery) {
            delivery.go();
        }
    }

    /** Leadership is lost. */
    void close() {
        deliveries.values().forEach(Delivery::end);
        deliveries.clear();
    }

    /** Completes when the transaction of that id that is ending now is complete. */
    CompletableFuture<Void> ended(String id) {
        Delivery delivery = deliveries.get(id);
        return delivery == null ? CompletableFuture.completedFuture(null) : delivery.ended;
    }

    /** As {@link #ended}, but as soon as the shard has decided the last record, which may yet be refused. */
    CompletableFuture<Void> completing(String id) {
        Delivery delivery = deliveries.get(id);
        return delivery == null ? CompletableFuture.completedFuture(null) : delivery.completing;
    }

    /** Partitions that have no marker yet, or null if none is being sent for that id. */
    @Nullable
    Set<TopicPartition> waiting(String id) {
        Delivery delivery = deliveries.get(id);
        return delivery == null ? null : delivery.waiting;
    }

    /** The transactions that are tried again. */
    RetriedTransactions retried() {
        int markers = 0;
        int records = 0;
        for (Delivery delivery : deliveries.values()) {
            if (delivery.isRetried && delivery.waiting.isEmpty()) {
                records++;
            } else if (delivery.isRetried) {
                markers++;
            }
        }
        return new RetriedTransactions(markers, records);
    }

    /** One decided transaction. Does one thing at a time. */
    private final class Delivery {
        private final String id;
        private final TransactionState decided;
        private final int epoch;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final CompletableFuture<Void> completing = new CompletableFuture<>();
        private volatile Set<TopicPartition> waiting;

        /** Whether the present step, markers or the last record, has failed before. */
        private volatile boolean isRetried;

        Delivery(String id, TransactionState decided, int epoch) {
            this.id = id;
            this.decided = decided;
            this.epoch = epoch;
            this.waiting = decided.partitions();
        }

        void end() {
            completing.complete(null);
            ended.complete(null);
        }

        void go() {
            if (deliveries.get(id) != this) {
                return;
            }
            if (waiting.isEmpty()) {
                complete();
                return;
            }
            Producer producer = decided.producer();
            TransactionResult result = decided.status() == TransactionStatus.PREPARE_COMMIT
                    ? TransactionResult.COMMIT
                    : TransactionResult.ABORT;
            var unused = markers.write(
                            new TxnMarkerEntry(
                                    producer.id(),
                                    producer.epoch(),
                                    epoch,
                                    result,
                                    List.copyOf(waiting),
                                    decided.clientVersion()),
                            decided.updatedAtMs())
                    .whenComplete((errors, failure) -> onAnswer(failure == null ? errors : Map.of()));
        }

        private void onAnswer(Map<TopicPartition, Errors> errors) {
            Set<TopicPartition> left = new HashSet<>(waiting);
            left.removeIf(partition -> isDone(partition, errors.getOrDefault(partition, Errors.NETWORK_EXCEPTION)));
            waiting = left;
            isRetried = !left.isEmpty();
            if (left.isEmpty()) {
                complete();
            } else {
                retries.execute(this::go);
            }
        }

        private boolean isDone(TopicPartition partition, Errors error) {
            return switch (error) {
                case NONE, UNSUPPORTED_FOR_MESSAGE_FORMAT, UNSUPPORTED_VERSION -> true;
                case INVALID_PRODUCER_EPOCH, TRANSACTION_COORDINATOR_FENCED -> {
                    // No later attempt could succeed. Waiting for one would make the id unusable for ever.
                    if (deliveries.get(id) == this) {
                        LOG.warn(
                                "[{}] refuses the end of a transaction of {} with {}, as producer {} epoch {} and"
                                        + " coordinator epoch {} are too old for it; the id goes on without it",
                                partition,
                                id,
                                error,
                                decided.producer().id(),
                                decided.producer().epoch(),
                                epoch);
                    }
                    yield true;
                }
                default -> false;
            };
        }

        private void complete() {
            var unused = completion.complete(id, decided).whenComplete((done, failure) -> {
                if (failure == null) {
                    deliveries.remove(id, this);
                    end();
                } else {
                    isRetried = true;
                    retries.execute(this::go);
                }
            });
        }
    }
}
