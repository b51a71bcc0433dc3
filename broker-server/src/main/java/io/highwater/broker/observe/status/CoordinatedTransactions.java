package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.coordination.runtime.CoordinatorTime;
import io.highwater.coordination.txn.TransactionCoordination;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;

/**
 * The open transactions that this broker coordinates. Any thread.
 *
 * @param coordinator knows them
 */
public record CoordinatedTransactions(TransactionCoordination coordinator) {
    /** More transactions are not shown. */
    public static final int MOST = 500;

    /** The oldest {@link #MOST}; empty while the coordinator is still being loaded. Never fails. */
    CompletionStage<Optional<List<CoordinatedTransaction>>> open() {
        return coordinator
                .open(MOST)
                .thenApply(open -> {
                    long nowMs = CoordinatorTime.INSTANCE.milliseconds();
                    return Optional.of(
                            open.stream().map(each -> report(each, nowMs)).toList());
                })
                .exceptionally(failure -> Optional.empty());
    }

    private static CoordinatedTransaction report(TransactionState transaction, long nowMs) {
        return new CoordinatedTransaction(
                transaction.transactionalId(),
                transaction.producerId(),
                transaction.producerEpoch(),
                transaction.transactionState(),
                transaction.transactionTimeoutMs(),
                Math.max(0, nowMs - transaction.transactionStartTimeMs()),
                transaction.topics().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .sorted()
                                .map(partition -> new PartitionName(topic.topic(), partition)))
                        .toList());
    }
}
