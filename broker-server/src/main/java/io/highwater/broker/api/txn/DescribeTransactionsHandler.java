package io.highwater.broker.api.txn;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.coordinator.txn.OpenTransactionsQuery;
import io.highwater.broker.coordinator.txn.OutcomeQuery;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.txn.TransactionCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Tells the state of transactional ids, without the topics that the client may not describe. Brokers also ask by
 * producer id, see {@link OpenTransactionsQuery} and {@link OutcomeQuery}.
 */
final class DescribeTransactionsHandler implements ApiHandler<DescribeTransactionsRequestData> {
    private final TransactionCoordination transactions;

    DescribeTransactionsHandler(TransactionCoordination transactions) {
        this.transactions = transactions;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, DescribeTransactionsRequestData body) {
        if (OpenTransactionsQuery.isIn(body) && request.allows(Access.toCluster(AclOperation.CLUSTER_ACTION))) {
            return TransactionApis.answer(OpenTransactionsQuery.of(body).answerBy(transactions));
        }
        if (OutcomeQuery.isIn(body) && request.allows(Access.toCluster(AclOperation.CLUSTER_ACTION))) {
            return TransactionApis.answer(OutcomeQuery.of(body).answerBy(transactions));
        }
        List<String> ids = body.transactionalIds();
        List<String> allowed = ids.stream()
                .filter(id -> request.allows(Access.toTransactions(AclOperation.DESCRIBE, id)))
                .toList();
        return TransactionApis.answer(transactions
                .describe(allowed)
                .thenApplyAsync(states -> response(request, ids, states), request.authorizerThreads()));
    }

    /** @param allowed the states of some of the ids, in the same order */
    private static DescribeTransactionsResponseData response(
            ApiRequest request, List<String> ids, List<TransactionState> allowed) {
        List<TransactionState> states = new ArrayList<>(ids.size());
        int next = 0;
        for (String id : ids) {
            boolean isAllowed =
                    next < allowed.size() && allowed.get(next).transactionalId().equals(id);
            states.add(isAllowed ? visible(request, allowed.get(next++)) : denied(id));
        }
        return new DescribeTransactionsResponseData().setTransactionStates(states);
    }

    private static TransactionState denied(String id) {
        Access access = Access.toTransactions(AclOperation.DESCRIBE, id);
        return new TransactionState()
                .setTransactionalId(id)
                .setErrorCode(access.errorIfDenied().code());
    }

    private static TransactionState visible(ApiRequest request, TransactionState state) {
        state.topics().removeIf(topic -> !request.wouldAllow(Access.toTopic(AclOperation.DESCRIBE, topic.topic())));
        return state;
    }
}
