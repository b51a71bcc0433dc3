package io.highwater.broker.observe.http;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.stream.Collectors;

/** Gives each request to its route. An unknown path is answered with the list of all routes. Event loops. */
final class Router {
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;

    private final List<HttpRoutes> parts;
    private final List<Route> routes;

    Router(List<HttpRoutes> parts) {
        this.parts = List.copyOf(parts);
        this.routes = parts.stream().flatMap(part -> part.routes().stream()).toList();
    }

    /** Comes before the login, which would fail at the wrong node, and hide that cause. If false, it has answered. */
    boolean isForThisNode(HttpServerRequest request) {
        try {
            for (HttpRoutes part : parts) {
                part.checkAddressee(request);
            }
            return true;
        } catch (BadRequestException e) {
            Answers.error(request, e.status(), e.sentence());
            return false;
        }
    }

    void route(HttpServerRequest request) {
        try {
            for (HttpRoutes part : parts) {
                part.screen(request);
            }
            Route route = find(request);
            keepOnly(route.parameters(), request.params());
            route.handler().handle(request);
        } catch (BadRequestException e) {
            Answers.error(request, e.status(), e.sentence());
        }
    }

    private Route find(HttpServerRequest request) throws BadRequestException {
        HttpMethod method = request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method();
        List<Route> withPath =
                routes.stream().filter(route -> route.hasPath(request.path())).toList();
        for (Route route : withPath) {
            if (route.method().equals(method)) {
                return route;
            }
        }
        if (!withPath.isEmpty()) {
            throw new BadRequestException(METHOD_NOT_ALLOWED, "there is only " + list(withPath));
        }
        throw new BadRequestException(
                method.equals(HttpMethod.GET) ? NOT_FOUND : METHOD_NOT_ALLOWED, "there are " + list(routes));
    }

    /** So the list of routes has every parameter that has an effect. */
    private static void keepOnly(List<String> names, MultiMap parameters) {
        for (String given : List.copyOf(parameters.names())) {
            if (names.stream().noneMatch(given::equalsIgnoreCase)) {
                parameters.remove(given);
            }
        }
    }

    private static String list(List<Route> some) {
        return some.stream().map(Route::toString).collect(Collectors.joining(", "));
    }
}
