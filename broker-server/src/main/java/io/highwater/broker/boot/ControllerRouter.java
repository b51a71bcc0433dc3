package io.highwater.broker.boot;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.UnknownTopicIds;
import io.highwater.broker.api.configs.ConfigsApis;
import io.highwater.broker.api.configs.ConfigsServices;
import io.highwater.broker.cluster.fencing.ControllerWatch;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/** Creates the router of controller listeners, which passes requests to the control plane. */
final class ControllerRouter {
    private ControllerRouter() {}

    /** @param watch receives heartbeats and refused registrations */
    static RequestRouter of(ConfigsServices configs, Supplier<BrokerVersions> versions, ControllerWatch watch) {
        RequestRouter.Builder router = RequestRouter.builder(ListenerRole.CONTROLLER);
        ControlPlane controlPlane = configs.controlPlane();
        ConfigsApis.addSettingsTo(router, configs);
        for (ApiKeys api : ApiSupport.known(ListenerRole.CONTROLLER)) {
            if (api != ApiKeys.API_VERSIONS && !ConfigsApis.OF_SETTINGS.contains(api)) {
                // The controller checks the rights.
                router.handle(
                        api,
                        api.messageType.newRequest().getClass(),
                        limits(controlPlane),
                        (request, body) -> seenBy(watch, request, answer(controlPlane, request)));
            }
        }
        return router.build(versions);
    }

    private static <Q extends ApiMessage> AccessRule<Q> limits(ControlPlane controlPlane) {
        return UnknownTopicIds.<Q>limit(controlPlane::image)
                .and(new PartitionsPerRequest(controlPlane::image).ofController());
    }

    private static Future<@Nullable ApiMessage> seenBy(
            ControllerWatch watch, ApiRequest request, Future<@Nullable ApiMessage> answer) {
        if (request.api() == ApiKeys.BROKER_HEARTBEAT) {
            // The controller checks this, too, but answers later.
            if (request.mayActAsNode()) {
                return watch.onHeartbeat(request, answer);
            }
        } else if (request.api() == ApiKeys.BROKER_REGISTRATION) {
            return answer.onSuccess(body -> {
                if (body instanceof BrokerRegistrationResponseData registration
                        && registration.errorCode() == Errors.DUPLICATE_BROKER_REGISTRATION.code()) {
                    watch.onRegistrationRefused(request);
                }
            });
        }
        return answer;
    }

    private static Future<@Nullable ApiMessage> answer(ControlPlane controlPlane, ApiRequest request) {
        return Future.fromCompletionStage(
                        controlPlane.handleControllerRequest(header(request), request.body(), request.caller()))
                .map(answer -> answer);
    }

    private static RequestHeader header(ApiRequest request) {
        RequestHeaderData data = request.header();
        return new RequestHeader(data, request.api().requestHeaderVersion(data.requestApiVersion()));
    }
}
