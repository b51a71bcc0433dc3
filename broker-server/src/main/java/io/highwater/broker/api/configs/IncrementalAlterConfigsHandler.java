package io.highwater.broker.api.configs;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.config.BrokerConfig;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * Changes single settings. Log levels are changed at once, on this broker. Changes of this broker's settings are
 * checked here. Valid ones, and those of topics, groups and client metrics, are forwarded to the controller. Waits for
 * its response. The changes come back with the metadata.
 */
final class IncrementalAlterConfigsHandler implements ApiHandler<IncrementalAlterConfigsRequestData> {
    private final ConfigsServices services;

    IncrementalAlterConfigsHandler(ConfigsServices services) {
        this.services = services;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, IncrementalAlterConfigsRequestData body) {
        AlterResults results = new AlterResults();
        boolean ofBroker =
                body.resources().stream().anyMatch(each -> each.resourceType() == ConfigResource.Type.BROKER.id());
        return services.check(
                        request,
                        ofBroker,
                        () -> results.settleHere(
                                body.resources(),
                                IncrementalAlterConfigsHandler::keyOf,
                                resource -> settle(request, resource, body.validateOnly())))
                .compose(allowed -> allowed.isEmpty()
                        ? Future.succeededFuture(answer(body, results))
                        : forward(request, body, allowed, results));
    }

    private Future<@Nullable ApiMessage> forward(
            ApiRequest request,
            IncrementalAlterConfigsRequestData body,
            List<AlterConfigsResource> rest,
            AlterResults results) {
        IncrementalAlterConfigsRequestData forwarded =
                new IncrementalAlterConfigsRequestData().setValidateOnly(body.validateOnly());
        rest.forEach(resource -> forwarded.resources().add(resource.duplicate()));
        return services.store(request, forwarded).map(controllers -> {
            ((IncrementalAlterConfigsResponseData) controllers)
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

    private static void requireSaneOperations(AlterConfigsResource resource) throws RefusedException {
        Set<String> names = new HashSet<>();
        for (AlterableConfig config : resource.configs()) {
            if (!names.add(config.name())) {
                throw new RefusedException(Errors.INVALID_REQUEST, "Error due to duplicate config keys");
            }
            OpType operation = OpType.forId(config.configOperation());
            if (operation == null) {
                throw new RefusedException(
                        Errors.INVALID_REQUEST, "there is no operation of type " + config.configOperation());
            }
            if (operation != OpType.DELETE && config.value() == null) {
                throw new RefusedException(Errors.INVALID_REQUEST, "Null value not supported for : " + config.name());
            }
        }
    }

    private boolean settle(ApiRequest request, AlterConfigsResource resource, boolean validateOnly)
            throws RefusedException {
        requireSaneOperations(resource);
        ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
        BrokerConfig config = services.config().current();
        if (type == ConfigResource.Type.BROKER || type == ConfigResource.Type.BROKER_LOGGER) {
            ResourceChecks.requireRight(request, type);
        }
        if (type == ConfigResource.Type.BROKER_LOGGER) {
            new BrokerIdentity(config.nodeId()).require(resource.resourceName());
            LogLevels.change(resource, validateOnly);
            return true;
        }
        ResourceChecks checks = new ResourceChecks(services);
        checks.requireOurs(resource.resourceType(), resource.resourceName());
        if (type != ConfigResource.Type.TOPIC) {
            checks.check(
                    new ConfigResource(type, resource.resourceName()),
                    wouldBe(resource),
                    resource.configs().stream().map(AlterableConfig::name).collect(Collectors.toSet()));
        }
        return false;
    }

    /** The settings that the resource would have. */
    private Map<String, String> wouldBe(AlterConfigsResource changed) throws RefusedException {
        ConfigResource.Type type = ConfigResource.Type.forId(changed.resourceType());
        Map<String, String> stored =
                services.controlPlane().image().config(new ConfigResource(type, changed.resourceName()));
        return Operations.apply(ResourceChecks.tableOf(type), stored, changed.configs());
    }

    private static IncrementalAlterConfigsResponseData answer(
            IncrementalAlterConfigsRequestData body, AlterResults results) {
        IncrementalAlterConfigsResponseData answer = new IncrementalAlterConfigsResponseData();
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
