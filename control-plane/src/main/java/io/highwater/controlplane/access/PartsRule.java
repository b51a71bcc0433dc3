package io.highwater.controlplane.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * See {@link AccessRule#each}: removes the rejected parts from a request, and adds their errors to the response for the
 * rest.
 */
final class PartsRule<Q extends ApiMessage, T, A extends ApiMessage> implements AccessRule<Q> {
    private final Function<Q, ? extends Collection<T>> parts;
    private final Function<T, Access> needed;
    private final Function<A, ? extends Collection<?>> answered;

    PartsRule(
            Function<Q, ? extends Collection<T>> parts,
            Function<T, Access> needed,
            Function<A, ? extends Collection<?>> answered) {
        this.parts = parts;
        this.needed = needed;
        this.answered = answered;
    }

    @Override
    public @Nullable Rejection check(ClientRequest request, Q body) {
        if (request.mayDoEverything()) {
            return null;
        }
        Set<Access> denied = Set.of();
        for (T part : parts.apply(body)) {
            Access access = needed.apply(part);
            if (!request.authorizer().allows(request, access, true)) {
                denied = denied.isEmpty() ? new HashSet<>() : denied;
                denied.add(access);
            }
        }
        return denied.isEmpty() ? null : reject(request, body, denied);
    }

    private Rejection reject(ClientRequest request, Q body, Set<Access> denied) {
        Set<Errors> errors = EnumSet.noneOf(Errors.class);
        denied.forEach(access -> errors.add(access.errorIfDenied()));
        List<ApiMessage> answers = new ArrayList<>();
        for (Errors error : errors) {
            @SuppressWarnings("unchecked") // as every message of the library does
            Q alone = (Q) body.duplicate();
            parts.apply(alone).removeIf(part -> errorOf(part, denied) != error);
            ApiMessage answer = ErrorAnswers.of(request.api(), request.version(), alone, error.exception());
            if (answer != null) {
                answers.add(answer);
            }
        }
        ApiMessage answer = answers.stream().reduce(this::join).orElse(null);
        Collection<T> rest = parts.apply(body);
        rest.removeIf(part -> errorOf(part, denied) != Errors.NONE);
        return new Rejection(
                errors.iterator().next(),
                request.caller() + " lacks " + denied,
                answer,
                rest.isEmpty() ? null : ofRest -> answer == null ? ofRest : join(ofRest, answer));
    }

    private Errors errorOf(T part, Set<Access> denied) {
        Access access = needed.apply(part);
        return denied.contains(access) ? access.errorIfDenied() : Errors.NONE;
    }

    /** The first response with the parts of the second. */
    @SuppressWarnings("unchecked") // what is answered to these requests
    private ApiMessage join(ApiMessage first, ApiMessage second) {
        Collection<Object> from = (Collection<Object>) answered.apply((A) second);
        List<Object> moved = new ArrayList<>(from);
        // Not clear(): an element must be removed from one of the library's collections before another one accepts it.
        from.removeIf(part -> true);
        ((Collection<Object>) answered.apply((A) first)).addAll(moved);
        return first;
    }
}
