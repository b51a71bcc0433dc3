package io.highwater.controlplane.access;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * What a client must be allowed to do for the requests of one API. Each API has one. It is checked before the handler
 * is called, which only gets what is allowed.
 *
 * @param <Q> the message that requests of this API carry
 */
@FunctionalInterface
public interface AccessRule<Q extends ApiMessage> {
    /**
     * Checks one request, and removes from its body what is rejected. Hot.
     *
     * @return null if all is allowed
     */
    @Nullable
    Rejection check(ClientRequest request, Q body);

    /** Nothing is needed. */
    static <Q extends ApiMessage> AccessRule<Q> everybody() {
        return (request, body) -> null;
    }

    /** The handler checks this itself: it depends on more than the request, or the response leaves something out. */
    static <Q extends ApiMessage> AccessRule<Q> handlerAsks() {
        return everybody();
    }

    /** The request is forwarded, and the controller checks it. */
    static <Q extends ApiMessage> AccessRule<Q> controllerAsks() {
        return everybody();
    }

    /** The client needs this operation on the cluster. */
    static <Q extends ApiMessage> AccessRule<Q> cluster(AclOperation operation) {
        List<Access> access = List.of(Access.toCluster(operation));
        return all(body -> access);
    }

    /** The client needs this operation on the group in the request. */
    static <Q extends ApiMessage> AccessRule<Q> group(AclOperation operation, Function<Q, String> id) {
        return all(body -> List.of(Access.toGroup(operation, id.apply(body))));
    }

    /** The client needs all of these; otherwise the whole request is rejected. */
    static <Q extends ApiMessage> AccessRule<Q> all(Function<Q, ? extends Collection<Access>> needed) {
        return (request, body) -> {
            if (request.mayDoEverything()) {
                return null;
            }
            for (Access access : needed.apply(body)) {
                if (!request.allows(access)) {
                    Errors error = access.errorIfDenied();
                    ApiMessage answer = ErrorAnswers.of(request.api(), request.version(), body, error.exception());
                    return new Rejection(error, request.caller() + " lacks " + access, answer, null);
                }
            }
            return null;
        };
    }

    /**
     * Each part of a request, such as a topic, has its own rule. Rejected parts do not affect the others.
     *
     * @param parts the parts, in a collection that can be changed
     * @param answered the same parts in an answer
     * @param <A> the message of answers
     */
    static <Q extends ApiMessage, T, A extends ApiMessage> AccessRule<Q> each(
            Function<Q, ? extends Collection<T>> parts,
            Function<T, Access> needed,
            Function<A, ? extends Collection<?>> answered) {
        return new PartsRule<>(parts, needed, answered);
    }

    /** This rule, which must only reject whole requests, and then the other one. */
    default AccessRule<Q> and(AccessRule<Q> other) {
        return (request, body) -> {
            Rejection rejection = check(request, body);
            if (rejection != null && rejection.withRest() != null) {
                throw new IllegalStateException("the second rule for " + request.api() + " would not be checked");
            }
            return rejection == null ? other.check(request, body) : rejection;
        };
    }

    /** A client with this operation on the cluster needs nothing else. For others, this rule holds. */
    default AccessRule<Q> unlessOnCluster(AclOperation operation) {
        Access access = Access.toCluster(operation);
        return (request, body) -> request.wouldAllow(access) ? null : check(request, body);
    }
}
