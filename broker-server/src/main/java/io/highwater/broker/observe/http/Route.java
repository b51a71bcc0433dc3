package io.highwater.broker.observe.http;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;

/**
 * One kind of request, and what answers it.
 *
 * @param method GET also stands for HEAD
 * @param path a part in capitals stands for any text without a slash
 * @param parameters those of the query; the handler sees no others
 */
public record Route(HttpMethod method, String path, List<String> parameters, Handler handler) {
    /** Answers a request, now or later. Event loops. */
    @FunctionalInterface
    public interface Handler {
        /** A request for which this throws is answered with the sentence of the exception. */
        void handle(HttpServerRequest request) throws BadRequestException;
    }

    /** For GET and HEAD. */
    public static Route get(String path, Handler handler, String... parameters) {
        return new Route(HttpMethod.GET, path, List.of(parameters), handler);
    }

    /** For POST. */
    public static Route post(String path, Handler handler, String... parameters) {
        return new Route(HttpMethod.POST, path, List.of(parameters), handler);
    }

    /** A part of the path of a request that has reached its handler; the first one is 0. */
    public static String part(HttpServerRequest request, int index) {
        return request.path().split("/", -1)[index + 1];
    }

    boolean hasPath(String asked) {
        String[] own = path.split("/", -1);
        String[] parts = asked.split("/", own.length + 1);
        boolean matches = parts.length == own.length;
        for (int i = 0; matches && i < own.length; i++) {
            matches = own[i].equals(parts[i]) || (!own[i].isEmpty() && Character.isUpperCase(own[i].charAt(0)));
        }
        return matches;
    }

    /** Such as {@code GET /api/why?group=&topic=}. */
    @Override
    public String toString() {
        return method + " " + path + (parameters.isEmpty() ? "" : "?" + String.join("=&", parameters) + "=");
    }
}
