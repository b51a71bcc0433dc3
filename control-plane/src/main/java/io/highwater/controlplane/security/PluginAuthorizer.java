package io.highwater.controlplane.security;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.PluginRequests;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** Asks a class with Kafka's public interface for each decision. */
final class PluginAuthorizer implements Authorizer {
    private final Function<KafkaPrincipal, org.apache.kafka.server.authorizer.Authorizer> plugins;

    /** @param plugins decides for a principal */
    PluginAuthorizer(Function<KafkaPrincipal, org.apache.kafka.server.authorizer.Authorizer> plugins) {
        this.plugins = plugins;
    }

    @Override
    public boolean allowsEverything(Caller caller) {
        return false;
    }

    @Override
    public boolean allows(ClientRequest request, Access access, boolean isAudited) {
        ResourcePattern resource = new ResourcePattern(access.type(), access.name(), PatternType.LITERAL);
        Action action = new Action(access.operation(), resource, 1, isAudited, isAudited);
        return plugins.apply(request.caller().principal())
                        .authorize(PluginRequests.of(request), List.of(action))
                        .get(0)
                == AuthorizationResult.ALLOWED;
    }

    @Override
    public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
        return plugins.apply(request.caller().principal())
                        .authorizeByResourceType(PluginRequests.of(request), operation, type)
                == AuthorizationResult.ALLOWED;
    }
}
