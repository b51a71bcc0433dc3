package io.highwater.controlplane.security;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.PrincipalAcls;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.jspecify.annotations.Nullable;

/** Decides by the newest ACLs. A change replaces them and all remembered decisions in one step. Hot. */
final class CurrentAcls implements Authorizer {
    private final @Nullable String superUsers;

    /** For the thread that applies changes. */
    private PrincipalAcls acls;

    private volatile AclDecisions decisions;

    /** @param settings as for {@link StandardAuthorizer#configure} */
    CurrentAcls(Map<String, String> settings) {
        superUsers = settings.get(StandardAuthorizer.SUPER_USERS_CONFIG);
        acls = new PrincipalAcls(settings);
        decisions = new AclDecisions(new PluginAuthorizer(acls::of), superUsers);
    }

    /** For one thread. If the change throws, nothing has changed. */
    void change(UnaryOperator<PrincipalAcls> change) {
        PrincipalAcls former = acls;
        AclDecisions formerDecisions = decisions;
        acls = change.apply(former);
        decisions = new AclDecisions(new PluginAuthorizer(acls::of), superUsers);
        // Requests that wait keep their state, and no pool counts its caches.
        former.stopCaching();
        formerDecisions.stopCaching();
    }

    @Override
    public Authorizer forOneRequest() {
        return decisions;
    }

    @Override
    public boolean allowsEverything(Caller caller) {
        return decisions.allowsEverything(caller);
    }

    @Override
    public boolean allows(ClientRequest request, Access access, boolean isAudited) {
        return decisions.allows(request, access, isAudited);
    }

    @Override
    public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
        return decisions.allowsSome(request, operation, type);
    }
}
