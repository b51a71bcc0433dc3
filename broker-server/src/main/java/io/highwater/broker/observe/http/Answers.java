package io.highwater.broker.observe.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends answers. On the event loop of the request. */
public final class Answers {
    /** The content type of JSON. */
    public static final String JSON = "application/json; charset=utf-8";

    private static final Logger LOG = LoggerFactory.getLogger(Answers.class);

    private Answers() {}

    /** One sentence, as {@code {"error": "..."}}. */
    public static void error(HttpServerRequest request, int status, String sentence) {
        // Without the mapper, whose first use would hold up the event loop.
        String escaped = new String(JsonStringEncoder.getInstance().quoteAsString(sentence));
        end(request, status, JSON, Buffer.buffer("{\"error\":\"" + escaped + "\"}"));
    }

    /** Sends {@code body}, unless the connection is gone. */
    public static void end(HttpServerRequest request, int status, String type, Buffer body) {
        HttpServerResponse response = request.response();
        if (response.closed() || response.ended()) {
            return;
        }
        response.setStatusCode(status)
                .putHeader("Content-Type", type)
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Content-Type-Options", "nosniff");
        (request.method().equals(HttpMethod.HEAD) ? response.end() : response.end(body)).onFailure(Answers::wentAway);
    }

    /** The client has closed its connection before it had its answer: only worth a debug line. */
    public static void wentAway(Throwable cause) {
        LOG.debug("a client went away: {}", cause.toString());
    }
}
