package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RetryWait;
import io.highwater.controlplane.access.Access;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Gives a producer its id and epoch; with a transactional id, its coordinator does. If the ids at hand are used up it
 * waits for the controller, at most {@link #LONGEST_WAIT_MS}; then the producer is asked to try again. v3: the producer
 * may name the id it had; without a transactional id it gets a new one all the same.
 */
final class InitProducerIdHandler implements ApiHandler<InitProducerIdRequestData> {
    /** Without a controller, or on a broker that the cluster has unregistered, there may never be an id. */
    static final long LONGEST_WAIT_MS = RetryWait.MAX_MS;

    private final ProducerIds ids;
    private final Coordinator coordinator;
    private final Consumer<Runnable> afterLongestWait;

    /** Gives producers their transactional ids. */
    @FunctionalInterface
    interface Coordinator {
        /** Answers a request of this version. */
        CompletionStage<InitProducerIdResponseData> initProducerId(InitProducerIdRequestData request, short version);
    }

    /**
     * Has no state of its own.
     *
     * @param afterLongestWait runs a task after {@link #LONGEST_WAIT_MS}
     */
    InitProducerIdHandler(ProducerIds ids, Coordinator coordinator, Consumer<Runnable> afterLongestWait) {
        this.afterLongestWait = afterLongestWait;
        this.ids = ids;
        this.coordinator = coordinator;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, InitProducerIdRequestData body) {
        Errors error = mayWrite(request, body) ? check(body) : refusal(body);
        if (error != Errors.NONE) {
            return Future.succeededFuture(refused(error));
        }
        Future<InitProducerIdResponseData> given = body.transactionalId() == null
                ? ids.next()
                        .map(id -> new InitProducerIdResponseData()
                                .setProducerId(id)
                                .setProducerEpoch((short) 0))
                : ids.available()
                        .compose(ready ->
                                Future.fromCompletionStage(coordinator.initProducerId(body, request.version())));
        Future<@Nullable ApiMessage> answer = given.otherwise(failed -> refused(Errors.COORDINATOR_LOAD_IN_PROGRESS))
                .map(response -> response);
        return answer.isComplete() ? answer : refusedIfLate(answer);
    }

    private Future<@Nullable ApiMessage> refusedIfLate(Future<@Nullable ApiMessage> answer) {
        Promise<@Nullable ApiMessage> first = Promise.promise();
        answer.onSuccess(first::tryComplete);
        afterLongestWait.accept(() -> first.tryComplete(refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
        return first.future();
    }

    /** Without transactions, a right to write anything is enough. */
    private static boolean mayWrite(ApiRequest request, InitProducerIdRequestData body) {
        String transactionalId = body.transactionalId();
        return transactionalId != null
                ? request.allows(Access.toTransactions(AclOperation.WRITE, transactionalId))
                : request.wouldAllow(Access.toCluster(AclOperation.IDEMPOTENT_WRITE))
                        || request.allowsSome(AclOperation.WRITE, ResourceType.TOPIC);
    }

    private static Errors refusal(InitProducerIdRequestData body) {
        return body.transactionalId() == null
                ? Errors.CLUSTER_AUTHORIZATION_FAILED
                : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }

    private static Errors check(InitProducerIdRequestData body) {
        boolean namesId = body.producerId() != RecordBatch.NO_PRODUCER_ID;
        boolean namesEpoch = body.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH;
        return namesId == namesEpoch ? Errors.NONE : Errors.INVALID_REQUEST;
    }

    static InitProducerIdResponseData refused(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerId(RecordBatch.NO_PRODUCER_ID)
                .setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
    }
}
