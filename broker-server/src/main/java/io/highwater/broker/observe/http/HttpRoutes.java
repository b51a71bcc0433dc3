package io.highwater.broker.observe.http;

import io.vertx.core.http.HttpServerRequest;
import java.util.List;

/** Answers some of the requests. */
@FunctionalInterface
public interface HttpRoutes {
    /** Which ones. Asked once. */
    List<Route> routes();

    /** Sees each request that has its rights before any route does, and may refuse it. Event loops. */
    default void screen(HttpServerRequest request) throws BadRequestException {}

    /** Refuses a request that is meant for another node. Anybody may have sent it. */
    default void checkAddressee(HttpServerRequest request) throws BadRequestException {}
}
