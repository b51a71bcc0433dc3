package io.highwater.controlplane.access;

import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;

/** A request as an {@link Authorizer} sees it. */
public interface ClientRequest {
    /** What it asks for. */
    ApiKeys api();

    /** The version of request and response. */
    short version();

    /** What the client calls itself; empty if it does not. */
    default String clientId() {
        return "";
    }

    /** The number that the client gave the request. */
    default int correlationId() {
        return 0;
    }

    /** Whether this is a controller, and a broker has forwarded the request. */
    default boolean forwarded() {
        return false;
    }

    /** Whether only nodes send such a request, for their own needs. The sender has not been checked. */
    default boolean isBetweenNodes() {
        return !forwarded()
                && switch (api()) {
                    case ENVELOPE -> false;
                    case FETCH_SNAPSHOT, CONTROLLER_REGISTRATION, UPDATE_RAFT_VOTER, ASSIGN_REPLICAS_TO_DIRS -> true;
                    default -> api().clusterAction;
                };
    }

    /** The client. If a broker has forwarded the request, the client of that broker. */
    Caller caller();

    /** Decides what it may do. */
    Authorizer authorizer();

    /** Where a handler continues if it asks the authorizer after it has waited for something else. */
    default Executor authorizerThreads() {
        return authorizer().threadsFor(this);
    }

    /** Whether the client may do everything, so that nothing else has to be checked. Hot. */
    default boolean mayDoEverything() {
        return authorizer().allowsEverything(caller());
    }

    /** Whether the client may do this. If not, its request or a part of it is rejected. */
    default boolean allows(Access access) {
        return mayDoEverything() || authorizer().allows(this, access, true);
    }

    /**
     * Like {@link #allows}, but nothing is rejected if not, so it does not appear in the audit log: another permission
     * is enough too, or the response leaves out what the client may not see.
     */
    default boolean wouldAllow(Access access) {
        return mayDoEverything() || authorizer().allows(this, access, false);
    }

    /** Whether the client is known to have the right of nodes. Before the ACLs are loaded, only super users are. */
    default boolean mayActAsNode() {
        try {
            return wouldAllow(Access.toCluster(AclOperation.CLUSTER_ACTION));
        } catch (AuthorizerNotReadyException e) {
            return false; // the request's own rule gives the answer
        }
    }

    /** Whether the client may do that with at least one resource of the type. */
    default boolean allowsSome(AclOperation operation, ResourceType type) {
        return mayDoEverything() || authorizer().allowsSome(this, operation, type);
    }
}
