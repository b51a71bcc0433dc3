package io.highwater.broker.api.configs;

import io.highwater.broker.api.RequestRouter;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The handlers of this package. */
public final class ConfigsApis {
    /** The APIs that brokers and controllers answer with the same handlers. */
    public static final Set<ApiKeys> OF_SETTINGS =
            Set.of(ApiKeys.DESCRIBE_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS, ApiKeys.ALTER_CONFIGS);

    private ConfigsApis() {}

    /** Adds the handlers of {@link #OF_SETTINGS} to a router. */
    public static RequestRouter.Builder addSettingsTo(RequestRouter.Builder router, ConfigsServices services) {
        return router.handle(
                        ApiKeys.DESCRIBE_CONFIGS,
                        DescribeConfigsRequestData.class,
                        AccessRule.each(
                                DescribeConfigsRequestData::resources,
                                resource -> Access.toSettings(
                                        AclOperation.DESCRIBE_CONFIGS,
                                        resource.resourceType(),
                                        resource.resourceName()),
                                DescribeConfigsResponseData::results),
                        new DescribeConfigsHandler(services))
                .handle(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        IncrementalAlterConfigsRequestData.class,
                        AccessRule.handlerAsks(),
                        new IncrementalAlterConfigsHandler(services))
                .handle(
                        ApiKeys.ALTER_CONFIGS,
                        AlterConfigsRequestData.class,
                        AccessRule.handlerAsks(),
                        new AlterConfigsHandler(services));
    }

    /** Adds all to the router of the brokers' listeners. */
    public static RequestRouter.Builder addTo(RequestRouter.Builder router, ConfigsServices services) {
        return addSettingsTo(router, services)
                .handle(
                        ApiKeys.LIST_CONFIG_RESOURCES,
                        ListConfigResourcesRequestData.class,
                        AccessRule.cluster(AclOperation.DESCRIBE_CONFIGS),
                        new ListConfigResourcesHandler(services))
                .handle(
                        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                        DescribeClientQuotasRequestData.class,
                        AccessRule.cluster(AclOperation.DESCRIBE_CONFIGS),
                        (request, body) -> services.longWork()
                                .make(
                                        request,
                                        () -> services.controlPlane()
                                                .image()
                                                .clientQuotas()
                                                .describe(body)))
                .handle(
                        ApiKeys.ALTER_CLIENT_QUOTAS,
                        AlterClientQuotasRequestData.class,
                        AccessRule.controllerAsks(),
                        (request, body) -> services.store(request, body).map(answer -> answer));
    }
}
