package io.highwater.controlplane.access;

import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Decides what clients may do. Called on any thread, also on event loops, unless it {@link #mayWait}. */
public interface Authorizer {
    /** Allows everything. Used if no authorizer is configured. */
    Authorizer ALLOWS_EVERYTHING = new Authorizer() {
        @Override
        public boolean allowsEverything(Caller caller) {
            return true;
        }

        @Override
        public boolean allows(ClientRequest request, Access access, boolean isAudited) {
            return true;
        }

        @Override
        public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
            return true;
        }
    };

    /**
     * Decides by the ACLs of this moment, whatever changes later, so that no request is allowed by parts of two states.
     * The class of an operator decides as it likes. Hot.
     */
    default Authorizer forOneRequest() {
        return this;
    }

    /** Whether a decision may take long. Then it must only be asked for on {@link #threadsFor}. Hot. */
    default boolean mayWait() {
        return false;
    }

    /** Where to ask about this request: on the current thread, unless this authorizer {@link #mayWait}. */
    default Executor threadsFor(ClientRequest request) {
        return Runnable::run;
    }

    /** Whether this client may do everything, so that nothing else has to be checked. Hot: called for each request. */
    boolean allowsEverything(Caller caller);

    /**
     * Whether the client may do that.
     *
     * @param isAudited whether the decision belongs in the audit log; see {@link ClientRequest#wouldAllow}
     */
    boolean allows(ClientRequest request, Access access, boolean isAudited);

    /** Whether the client may do that with at least one resource of the type. */
    boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type);
}
