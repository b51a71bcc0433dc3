package io.highwater.broker.api;

import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.access.Rejection;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Passes each request to the handler of its API, if the client may do what it asks for. Answers ApiVersions itself,
 * because only it knows all handlers. Immutable; any thread.
 */
public final class RequestRouter {
    /** How the client ids of brokers begin, also in Kafka. A client that poses as one only keeps a useless connection. */
    private static final String BROKER_CLIENT_IDS = "broker-";

    private final ApiSupport support;
    private final @Nullable Route<?>[] routes;
    private final @Nullable RequestInterceptor interceptor;
    private final Supplier<Executor> loop;
    private final FailedRequests failedRequests = new FailedRequests();
    private final ApiVersionsHandler versions;
    private final Supplier<@Nullable String> whyClientsMustLeave;
    private final BooleanSupplier wasInDoubt;

    private RequestRouter(
            ApiSupport support,
            ApiVersionsHandler versions,
            @Nullable Route<?>[] routes,
            @Nullable RequestInterceptor interceptor,
            Supplier<Executor> loop,
            Supplier<@Nullable String> whyClientsMustLeave,
            BooleanSupplier wasInDoubt) {
        this.wasInDoubt = wasInDoubt;
        this.whyClientsMustLeave = whyClientsMustLeave;
        this.support = support;
        this.versions = versions;
        this.routes = routes;
        this.interceptor = interceptor;
        this.loop = loop;
    }

    /** Starts the router of a listener of this role. */
    public static Builder builder(ListenerRole role) {
        return new Builder(role);
    }

    /** The APIs and versions that have a handler here. */
    public ApiSupport support() {
        return support;
    }

    /** The response to an ApiVersions request of a client that has not logged in yet. */
    public ApiVersionsResponseData versions(short version, String software) {
        return versions.answer(version, software);
    }

    /**
     * This router with {@code between} in front of its handlers.
     *
     * @param currentLoop the event loop of the thread that asks
     */
    public RequestRouter intercepted(RequestInterceptor between, Supplier<Executor> currentLoop) {
        return new RequestRouter(support, versions, routes, between, currentLoop, whyClientsMustLeave, wasInDoubt);
    }

    /**
     * Passes the request to its handler.
     *
     * @return the handler's future; a failed one if no handler answers this API in this version, or if the handler
     *     threw
     */
    public Future<@Nullable ApiMessage> route(ApiRequest request) {
        RequestInterceptor between = interceptor;
        return between == null ? handOver(request) : between.intercept(request, loop.get(), () -> handOver(request));
    }

    /**
     * Whether this response to a write without idempotence ends its connection. Many requests have piled up at a leader
     * that stops, or was replaced unawares. If it refused them one by one, the producer would send newer records to the successor
     * in between. Hot.
     */
    public boolean endsConnection(@Nullable ApiMessage response) {
        return wasInDoubt.getAsBoolean() && NotLeaderErrors.isInAnyPartition(response);
    }

    private Future<@Nullable ApiMessage> handOver(ApiRequest request) {
        Route<?> route = routes[request.api().id];
        if (route == null || !route.accepts(request, support)) {
            return Future.failedFuture(new UnanswerableException(
                    Errors.UNSUPPORTED_VERSION,
                    request.api().name + " v" + request.version() + " is not answered on this listener"));
        }
        String why = whyClientsMustLeave.get();
        if (why != null
                && !request.clientId().startsWith(BROKER_CLIENT_IDS)
                && !ProducedBatch.isUnanswered(request.body())) {
            return Future.failedFuture(
                    new UnanswerableException(Errors.BROKER_NOT_AVAILABLE, "this broker sends clients away: " + why));
        }
        if (request.authorizer().mayWait() && request.api() != ApiKeys.API_VERSIONS) {
            return onAuthorizerThread(route, request);
        }
        try {
            return route.handle(request);
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    /**
     * The handler runs there too, because many ask the authorizer themselves. Appends keep their order: a connection
     * hands over no request while the records of the last one are in use.
     */
    private static Future<@Nullable ApiMessage> onAuthorizerThread(Route<?> route, ApiRequest request) {
        Promise<@Nullable ApiMessage> response = Promise.promise();
        try {
            request.authorizerThreads().execute(() -> {
                try {
                    route.handle(request).onComplete(response);
                } catch (Exception | Error e) {
                    response.tryFail(e);
                }
            });
        } catch (RejectedExecutionException full) {
            response.fail(new UnanswerableException(Errors.THROTTLING_QUOTA_EXCEEDED, PluginFailure.reason(full)));
        }
        return response.future();
    }

    /**
     * Creates the error response for a request whose handler has failed, and logs the failure. Reads the request's
     * body, but not its records.
     *
     * @throws UnanswerableException if there is no response, so that the connection must be closed
     */
    public ApiMessage answerToFailed(ApiRequest request, Throwable failure) throws UnanswerableException {
        return failedRequests.answer(request, failure);
    }

    /** One handler, with the type of its requests, and what a client must be allowed to do. */
    private record Route<Q extends ApiMessage>(
            Class<Q> bodyType,
            AccessRule<Q> rule,
            ApiHandler<Q> handler,
            Predicate<Q> isForOther,
            @Nullable Route<Q> other) {
        Route(Class<Q> bodyType, AccessRule<Q> rule, ApiHandler<Q> handler) {
            this(bodyType, rule, handler, body -> false, null);
        }

        Route<Q> inside(Wrapper wrapper) {
            return new Route<>(
                    bodyType,
                    rule,
                    (request, body) -> wrapper.handle(request, () -> handler.handle(request, body)),
                    isForOther,
                    other);
        }

        boolean accepts(ApiRequest request, ApiSupport support) {
            // The handler of ApiVersions answers unknown versions in a version that all clients can read.
            return support.supports(request.api(), request.version()) || request.api() == ApiKeys.API_VERSIONS;
        }

        Future<@Nullable ApiMessage> handle(ApiRequest request) {
            Q body = bodyType.cast(request.body());
            if (other != null && isForOther.test(body)) {
                return other.handle(request);
            }
            Rejection rejection = rule.check(request, body);
            return rejection == null ? handleAllowed(request, body) : reject(rejection, request, body);
        }

        private Future<@Nullable ApiMessage> handleAllowed(ApiRequest request, Q body) {
            return handler.handle(request, RepeatedNames.removed(request.api(), body));
        }

        /** Rejects a request, or a part of it. The rest is handled. */
        private Future<@Nullable ApiMessage> reject(Rejection rejection, ApiRequest request, Q body) {
            UnaryOperator<ApiMessage> withRest = rejection.withRest();
            Future<@Nullable ApiMessage> answer = withRest == null
                    ? Future.succeededFuture(rejection.answer())
                    : handleAllowed(request, body).map(ofRest -> ofRest == null ? null : withRest.apply(ofRest));
            return rejection.answer() != null
                    ? answer
                    : answer.compose(handled ->
                            Future.failedFuture(new UnanswerableException(rejection.error(), rejection.reason())));
        }
    }

    /** Calls a handler, and may delay its response or call it again. */
    @FunctionalInterface
    public interface Wrapper {
        Future<@Nullable ApiMessage> handle(ApiRequest request, Supplier<Future<@Nullable ApiMessage>> handler);
    }

    /** Collects handlers. */
    public static final class Builder {
        private final ListenerRole role;
        private final Map<ApiKeys, Route<?>> routes = new EnumMap<>(ApiKeys.class);
        private final Map<ApiKeys, Predicate<String>> offers = new EnumMap<>(ApiKeys.class);
        private Supplier<@Nullable String> whyClientsMustLeave = () -> null;

        private BooleanSupplier wasInDoubt = () -> false;

        private Builder(ListenerRole role) {
            this.role = role;
        }

        /** While this gives a reason, each request of a client closes its connection. Other brokers are served, and so are writes with acks=0, which would be lost. */
        public Builder sendClientsAwayWhile(Supplier<@Nullable String> reason) {
            whyClientsMustLeave = reason;
            return this;
        }

        /** See {@link RequestRouter#endsConnection}. */
        public Builder closeAfterRefusedWritesWhile(BooleanSupplier condition) {
            wasInDoubt = condition;
            return this;
        }

        /**
         * Adds the handler of an API.
         *
         * @param bodyType of its requests
         * @param rule what a client must be allowed to do for them
         * @throws IllegalStateException if the API already has a handler, or is answered by the router itself
         */
        public <Q extends ApiMessage> Builder handle(
                ApiKeys api, Class<Q> bodyType, AccessRule<Q> rule, ApiHandler<Q> handler) {
            if (api == ApiKeys.API_VERSIONS) {
                throw new IllegalStateException("the router answers ApiVersions itself");
            }
            if (!bodyType.isInstance(api.messageType.newRequest())) {
                throw new IllegalStateException(api + " requests are not " + bodyType.getSimpleName());
            }
            if (routes.put(api, new Route<>(bodyType, rule, handler)) != null) {
                throw new IllegalStateException(api + " has two handlers");
            }
            return this;
        }

        /** Advertises an API only to some clients, by the name of their software, which may be empty. All are answered. */
        public Builder offerOnlyTo(ApiKeys api, Predicate<String> software) {
            offers.put(api, software);
            return this;
        }

        /** Puts a wrapper around the handler that an API has by now. It gets only requests that the access rule admits. */
        public Builder around(ApiKeys api, Wrapper wrapper) {
            routes.put(
                    api,
                    Objects.requireNonNull(routes.get(api), api + " has no handler")
                            .inside(wrapper));
            return this;
        }

        /** Shows each response of an API to a watcher, before it is sent. The API must have its handler by now. */
        public Builder watch(ApiKeys api, BiConsumer<ApiRequest, @Nullable ApiMessage> watcher) {
            return around(
                    api,
                    (request, handler) -> handler.get().map(response -> {
                        watcher.accept(request, response);
                        return response;
                    }));
        }

        /** Gives some requests of an API that has a handler to another one, with another rule. */
        public <Q extends ApiMessage> Builder divert(
                ApiKeys api, Class<Q> bodyType, Predicate<Q> which, AccessRule<Q> rule, ApiHandler<Q> handler) {
            @SuppressWarnings("unchecked") // an API's requests have one type
            Route<Q> usual = (Route<Q>) Objects.requireNonNull(routes.get(api), api + " has no handler");
            routes.put(api, new Route<>(bodyType, rule, handler, which.negate(), usual));
            return this;
        }

        /**
         * Creates the router.
         *
         * @param broker called for each ApiVersions request, on event loops
         * @throws IllegalStateException if an API with a handler is not one of this listener role
         */
        public RequestRouter build(Supplier<BrokerVersions> broker) {
            Set<ApiKeys> handled = EnumSet.of(ApiKeys.API_VERSIONS);
            handled.addAll(routes.keySet());
            ApiSupport support = ApiSupport.of(role, handled);
            @Nullable Route<?>[] byId = new Route<?>[ApiKeys.values().length];
            routes.forEach((api, route) -> byId[api.id] = route);
            ApiVersionsHandler versions = new ApiVersionsHandler(support, broker, Map.copyOf(offers));
            byId[ApiKeys.API_VERSIONS.id] = new Route<>(ApiVersionsRequestData.class, AccessRule.everybody(), versions);
            return new RequestRouter(
                    support, versions, byId, null, () -> Runnable::run, whyClientsMustLeave, wasInDoubt);
        }
    }
}
