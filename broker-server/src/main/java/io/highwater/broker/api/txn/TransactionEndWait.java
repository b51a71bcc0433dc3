package io.highwater.broker.api.txn;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.RetryWait;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Handles the first request of a transaction again when the previous one has ended, within the limits of
 * {@link RetryWait}. KafkaJS fails if AddOffsetsToTxn gets CONCURRENT_TRANSACTIONS. Requests of brokers do not wait
 * here, because each is for many clients. Any thread.
 */
public final class TransactionEndWait {
    private static final short CONCURRENT = Errors.CONCURRENT_TRANSACTIONS.code();

    private final TransactionCoordination transactions;
    private final Clock clock;

    public TransactionEndWait(TransactionCoordination transactions, Clock clock) {
        this.transactions = transactions;
        this.clock = clock;
    }

    /** Wraps the handlers with which a client begins a transaction. */
    public void addTo(RequestRouter.Builder router) {
        router.around(ApiKeys.ADD_OFFSETS_TO_TXN, this::handle).around(ApiKeys.ADD_PARTITIONS_TO_TXN, this::handle);
    }

    private Future<@Nullable ApiMessage> handle(ApiRequest request, Supplier<Future<@Nullable ApiMessage>> handler) {
        Future<@Nullable ApiMessage> first = handler.get();
        return first.compose(response -> {
            if (!isTooEarly(response)) {
                return first;
            }
            String id = request.body() instanceof AddOffsetsToTxnRequestData offsets
                    ? offsets.transactionalId()
                    : ((AddPartitionsToTxnRequestData) request.body()).v3AndBelowTransactionalId();
            Future<Void> ended = Future.fromCompletionStage(transactions.whenEnded(id, RetryWait.MAX_MS));
            // A client that has given the request up may be in a later transaction by now.
            return RetryWait.then(
                    RetryWait.inFull(clock, request, ended),
                    request,
                    () -> ended.isComplete() && !request.client().closed().isComplete() ? handler.get() : first);
        });
    }

    private static boolean isTooEarly(@Nullable ApiMessage response) {
        if (response instanceof AddPartitionsToTxnResponseData added) {
            return added.resultsByTopicV3AndBelow().stream()
                    .flatMap(topic -> topic.resultsByPartition().stream())
                    .anyMatch(partition -> partition.partitionErrorCode() == CONCURRENT);
        }
        return response instanceof AddOffsetsToTxnResponseData added && added.errorCode() == CONCURRENT;
    }
}
