package io.highwater.broker.api.telemetry;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.telemetry.store.TelemetryClient;
import io.highwater.broker.api.telemetry.store.TelemetryService;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** GetTelemetrySubscriptions and PushTelemetry. As in Kafka, they need no ACL. {@link TelemetryService} says when they wait. */
public final class TelemetryApis {
    private TelemetryApis() {}

    /** A request without its body, which must not stay in the queue of an exporter. */
    private record Header(
            ApiKeys api, short version, String clientId, int correlationId, Caller caller, Authorizer authorizer)
            implements ClientRequest {}

    /** Adds the handlers to a router. */
    public static void addTo(RequestRouter.Builder router, TelemetryService telemetry) {
        router.handle(
                        ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
                        GetTelemetrySubscriptionsRequestData.class,
                        AccessRule.everybody(),
                        (request, body) -> answer(telemetry.subscribe(clientOf(request), body.clientInstanceId())))
                .handle(
                        ApiKeys.PUSH_TELEMETRY,
                        PushTelemetryRequestData.class,
                        AccessRule.everybody(),
                        (request, body) -> push(telemetry, request, body))
                .offerOnlyTo(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, software -> isOffered(telemetry, software))
                .offerOnlyTo(ApiKeys.PUSH_TELEMETRY, software -> isOffered(telemetry, software));
    }

    /**
     * A client that closes with a response unread resets its connection, and its system drops the records that it has not
     * sent yet. librdkafka does that with acks=0, and its wrappers have many names. So telemetry that nobody wants is offered
     * only to Java's clients, which then follow a later subscription, and to tools that give no name.
     */
    private static boolean isOffered(TelemetryService telemetry, String software) {
        return software.equals("apache-kafka-java") || software.isEmpty() || telemetry.isWanted();
    }

    /** Copies the payload: while it waits, it must not take the memory of other requests. */
    private static Future<@Nullable ApiMessage> push(
            TelemetryService telemetry, ApiRequest request, PushTelemetryRequestData body) {
        int sentBytes = body.metrics().remaining();
        byte[] copy = new byte[sentBytes > telemetry.maxBytes() ? 0 : sentBytes];
        body.metrics().get(copy);
        body.setMetrics(ByteBuffer.wrap(copy));
        request.doneWithRecords();
        return answer(telemetry
                .push(clientOf(request), body, sentBytes)
                .thenApply(error -> new PushTelemetryResponseData().setErrorCode(error.code())));
    }

    private static TelemetryClient clientOf(ApiRequest request) {
        Header header = new Header(
                request.api(),
                request.version(),
                request.clientId(),
                request.correlationId(),
                request.caller(),
                request.client().authorizer()); // the header outlives the request
        return new TelemetryClient(
                header, request.client().connectionId(), request.client().closed());
    }

    private static Future<@Nullable ApiMessage> answer(CompletableFuture<? extends ApiMessage> response) {
        return Future.fromCompletionStage(response).<@Nullable ApiMessage>map(message -> message);
    }
}
