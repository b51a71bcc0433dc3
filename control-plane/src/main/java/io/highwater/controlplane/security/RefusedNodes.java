package io.highwater.controlplane.security;

import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.controlplane.access.RefusalLines;
import io.highwater.scheduling.Clock;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Logs the user and the right when an authorizer refuses the request of a node. It changes no decision. Hot. */
final class RefusedNodes implements Authorizer {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedNodes.class);
    private static final Access OF_NODES = Access.toCluster(AclOperation.CLUSTER_ACTION);

    private final Authorizer decisions;
    private final RefusalLines lines;

    RefusedNodes(Authorizer decisions) {
        this(decisions, new RefusalLines(Clock.SYSTEM::nanos));
    }

    private RefusedNodes(Authorizer decisions, RefusalLines lines) {
        this.decisions = decisions;
        this.lines = lines;
    }

    @Override
    public Authorizer forOneRequest() {
        return new RefusedNodes(decisions.forOneRequest(), lines);
    }

    @Override
    public boolean allows(ClientRequest request, Access access, boolean isAudited) {
        try {
            boolean allowed = decisions.allows(request, access, isAudited);
            if (!allowed && isAudited && seemsOfNode(request, access)) {
                logDenial(request, access);
            }
            return allowed;
        } catch (AuthorizerNotReadyException e) {
            if (isAudited && seemsOfNode(request, access)) {
                logMissingAcls(request);
            }
            throw e;
        }
    }

    private static boolean seemsOfNode(ClientRequest request, Access access) {
        return access.equals(OF_NODES)
                || (request.isBetweenNodes() && request.api() != ApiKeys.DESCRIBE_QUORUM) // tools send that too
                || NodeRights.CLIENT_IDS.matcher(request.clientId()).matches();
    }

    private void logDenial(ClientRequest request, Access denied) {
        // These have a second rule, for clients, which is asked last.
        Access lacking = switch (request.api()) {
            case WRITE_TXN_MARKERS, OFFSET_FOR_LEADER_EPOCH, DESCRIBE_LOG_DIRS -> OF_NODES;
            default -> denied;
        };
        if (lines.isDue(request.caller().principal(), request.api(), lacking.operation())) {
            LOG.warn(
                    "refused {} of {}, who lacks {} on {}. If that is a node of this cluster, add the user to"
                            + " super.users, or grant the right",
                    request.api().name,
                    request.caller(),
                    lacking.operation(),
                    lacking.type() == ResourceType.CLUSTER ? "the cluster" : lacking.type() + " " + lacking.name());
        }
    }

    private void logMissingAcls(ClientRequest request) {
        if (lines.isDue(request.caller().principal(), request.api())) {
            // A broker only has to wait, but the voters wait for each other.
            boolean isOfVoter = request.api() == ApiKeys.VOTE || request.api() == ApiKeys.BEGIN_QUORUM_EPOCH;
            LOG.atLevel(isOfVoter ? Level.WARN : Level.INFO)
                    .log(
                            "refused {} of {}: until the quorum has a leader and the ACLs are loaded, only super users"
                                    + " have CLUSTER_ACTION. The controllers' user must be in super.users",
                            request.api().name,
                            request.caller());
        }
    }

    @Override
    public boolean mayWait() {
        return decisions.mayWait();
    }

    @Override
    public Executor threadsFor(ClientRequest request) {
        return decisions.threadsFor(request);
    }

    @Override
    public boolean allowsEverything(Caller caller) {
        return decisions.allowsEverything(caller);
    }

    @Override
    public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
        return decisions.allowsSome(request, operation, type);
    }
}
