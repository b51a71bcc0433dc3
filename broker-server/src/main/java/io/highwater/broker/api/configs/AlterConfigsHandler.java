package io.highwater.broker.api.configs;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Replaces all settings of a resource; used by old clients. Changes of this broker's settings are checked here. Valid
 * changes are forwarded to the controller. Waits for its response.
 */
final class AlterConfigsHandler implements ApiHandler<AlterConfigsRequestData> {
    private final ConfigsServices services;

    AlterConfigsHandler(ConfigsServices services) {
        this.services = services;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, AlterConfigsRequestData body) {
        AlterResults results = new AlterResults();
        boolean ofBroker =
                body.resources().stream().anyMatch(each -> each.resourceType() == ConfigResource.Type.BROKER.id());
        return services.check(
                        request,
                        ofBroker,
                        () -> results.settleHere(
                                body.resources(), AlterConfigsHandler::keyOf, resource -> settle(request, resource)))
                .compose(rest -> forward(request, body, rest, results));
    }

    private Future<@Nullable ApiMessage> forward(
            ApiRequest request, AlterConfigsRequestData body, List<AlterConfigsResource> rest, AlterResults results) {
        if (rest.isEmpty()) {
            return Future.succeededFuture(answer(body, results));
        }
        AlterConfigsRequestData forwarded = new AlterConfigsRequestData().setValidateOnly(body.validateOnly());
        rest.forEach(resource -> forwarded.resources().add(resource.duplicate()));
        return services.store(request, forwarded).map(controllers -> {
            ((AlterConfigsResponseData) controllers)
                    .responses()
                    .forEach(each -> results.settle(
                            new AlterResults.Key(each.resourceType(), each.resourceName()),
                            new ApiError(Errors.forCode(each.errorCode()), each.errorMessage())));
            return answer(body, results);
        });
    }

    private static AlterResults.Key keyOf(AlterConfigsResource resource) {
        return new AlterResults.Key(resource.resourceType(), resource.resourceName());
    }

    private boolean settle(ApiRequest request, AlterConfigsResource resource) throws RefusedException {
        ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
        if (type == ConfigResource.Type.BROKER) {
            ResourceChecks.requireRight(request, type);
        }
        ResourceChecks checks = new ResourceChecks(services);
        checks.requireOurs(resource.resourceType(), resource.resourceName());
        Map<String, String> entries = entries(resource);
        checks.check(new ConfigResource(type, resource.resourceName()), entries, entries.keySet());
        return false;
    }

    private static Map<String, String> entries(AlterConfigsResource resource) throws RefusedException {
        Map<String, String> entries = new HashMap<>();
        for (AlterableConfig config : resource.configs()) {
            if (config.value() == null) {
                throw new RefusedException(Errors.INVALID_REQUEST, "Null value not supported for : " + config.name());
            }
            if (entries.put(config.name(), config.value()) != null) {
                throw new RefusedException(Errors.INVALID_REQUEST, "Error due to duplicate config keys");
            }
        }
        return entries;
    }

    private static AlterConfigsResponseData answer(AlterConfigsRequestData body, AlterResults results) {
        AlterConfigsResponseData answer = new AlterConfigsResponseData();
        for (AlterConfigsResource resource : body.resources()) {
            ApiError result = results.of(keyOf(resource));
            answer.responses()
                    .add(new AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName())
                            .setErrorCode(result.error().code())
                            .setErrorMessage(result.message()));
        }
        return answer;
    }
}
