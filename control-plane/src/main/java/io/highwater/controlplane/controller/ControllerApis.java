package io.highwater.controlplane.controller;

import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.controlplane.access.Rejection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The APIs of the CONTROLLER listener, and what a client must be allowed to do for each. Requests that brokers have
 * forwarded are checked here too, with their client's principal. If a handler fails, the client gets an error response
 * of this API.
 */
final class ControllerApis {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerApis.class);

    /** Nodes repeat these after NOT_CONTROLLER, so that is the answer until the ACLs are loaded. */
    private static final Set<ApiKeys> FOR_THE_ACTIVE = Set.of(
            ApiKeys.BROKER_REGISTRATION,
            ApiKeys.BROKER_HEARTBEAT,
            ApiKeys.CONTROLLER_REGISTRATION,
            ApiKeys.ALTER_PARTITION,
            ApiKeys.ALLOCATE_PRODUCER_IDS,
            ApiKeys.ASSIGN_REPLICAS_TO_DIRS,
            ApiKeys.ENVELOPE);

    private final Map<ApiKeys, Route<?>> routes = new EnumMap<>(ApiKeys.class);
    private final BooleanSupplier isActive;
    private final Envelopes envelopes;
    private final MetadataRoom room;

    /** @param isActive whether this node is the active controller, because only that accepts envelopes */
    ControllerApis(BooleanSupplier isActive, Envelopes envelopes, MetadataRoom room) {
        this.room = room;
        this.isActive = isActive;
        this.envelopes = envelopes;
        add(ApiKeys.ENVELOPE, AccessRule.cluster(AclOperation.CLUSTER_ACTION), this::envelope);
    }

    private record Route<Q extends ApiMessage>(AccessRule<Q> rule, ControllerApi api) {
        CompletionStage<? extends ApiMessage> answer(ControllerCall call) {
            @SuppressWarnings("unchecked") // an API's requests have one type
            Rejection rejection = rule.check(call, (Q) call.body());
            if (rejection == null) {
                return api.answer(call);
            }
            UnaryOperator<ApiMessage> withRest = rejection.withRest();
            return withRest == null
                    ? CompletableFuture.completedFuture(rejection.answer())
                    : api.answer(call).thenApply(withRest);
        }
    }

    /**
     * Adds an API.
     *
     * @param rule what a client needs for it
     */
    <Q extends ApiMessage> void add(ApiKeys api, AccessRule<Q> rule, ControllerApi handler) {
        routes.put(api, new Route<>(rule, call -> room.admit(call, handler)));
    }

    /** All APIs that have been added. */
    Set<ApiKeys> known() {
        return EnumSet.copyOf(routes.keySet());
    }

    CompletionStage<ApiMessage> answer(ControllerCall call) {
        Route<?> route = routes.get(call.api());
        if (route == null) {
            return CompletableFuture.failedFuture(
                    new UnsupportedVersionException(call.api() + " is not spoken on a controller's listener"));
        }
        CompletionStage<? extends ApiMessage> answer;
        try {
            answer = route.answer(call);
        } catch (Exception | Error refused) { // a plugin in Scala or Kotlin throws an Error for "not implemented"
            answer = CompletableFuture.failedFuture(refused);
        }
        return answer.handle((body, failure) -> failure == null ? body : errorAnswer(call, failure));
    }

    private static ApiMessage errorAnswer(ControllerCall call, Throwable failure) {
        Throwable cause = BoundedWrites.explained(ErrorAnswers.unwrap(failure));
        if (!(cause instanceof ApiException)) {
            LOG.error("{} from {} failed", call.header(), call.caller().clientAddress(), cause);
        }
        if (cause instanceof AuthorizerNotReadyException && FOR_THE_ACTIVE.contains(call.api())) {
            cause = Errors.NOT_CONTROLLER.exception();
        }
        return ErrorAnswers.of(call.header(), call.body(), cause);
    }

    private CompletionStage<EnvelopeResponseData> envelope(ControllerCall outer) {
        if (!isActive.getAsBoolean()) {
            return CompletableFuture.completedFuture(
                    new EnvelopeResponseData().setErrorCode(Errors.NOT_CONTROLLER.code()));
        }
        return envelopes.unwrap(outer.body(EnvelopeRequestData.class), outer).thenCompose(this::answerInEnvelope);
    }

    private CompletionStage<EnvelopeResponseData> answerInEnvelope(ControllerCall inner) {
        return answer(inner).thenApply(body -> {
            // If another controller has become active meanwhile, the broker must find it, not the client.
            return Envelopes.notController(inner.api(), inner.version(), body)
                    ? new EnvelopeResponseData().setErrorCode(Errors.NOT_CONTROLLER.code())
                    : Envelopes.answer(inner.header(), body);
        });
    }
}
