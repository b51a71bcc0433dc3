package io.highwater.console.http;

import io.highwater.broker.observe.http.Answers;
import io.highwater.broker.observe.http.Json;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;

/**
 * A response that is a stream of server-sent events. The answer thread writes events, the connection's event loop sends
 * them. Nothing is kept for a slow reader: while {@link #isBusy}, nothing should be written.
 */
final class EventStream implements LiveStream.Sink {
    private final HttpServerResponse response;
    private final Context context;

    /** The last event has not been written yet, or the socket has not taken it. */
    private volatile boolean busy;

    private volatile boolean closed;

    /** On the response's event loop. */
    EventStream(HttpServerResponse response) {
        this.response = response;
        this.context = Objects.requireNonNull(Vertx.currentContext());
        response.setChunked(true)
                .putHeader("Content-Type", "text/event-stream; charset=utf-8")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Accel-Buffering", "no")
                .putHeader("X-Content-Type-Options", "nosniff");
        response.exceptionHandler(cause -> closed = true);
        response.drainHandler(drained -> busy = false);
        response.write("retry: 1000\n\n").onFailure(Answers::wentAway);
    }

    @Override
    public boolean isBusy() {
        return busy;
    }

    @Override
    public void send(String event, Object data) {
        write("event: " + event + "\ndata: " + Json.write(data) + "\n\n");
    }

    @Override
    public void stillHere() {
        write(": still here\n\n");
    }

    private void write(String text) {
        busy = true;
        Buffer buffer = Buffer.buffer(text);
        context.runOnContext(hopped -> {
            if (closed || response.closed() || response.ended()) {
                return;
            }
            response.write(buffer).onFailure(Answers::wentAway);
            busy = response.writeQueueFull();
        });
    }

    @Override
    public void end() {
        closed = true;
        context.runOnContext(hopped -> {
            if (!response.closed() && !response.ended()) {
                // The client does not read: an orderly end would wait for it.
                response.reset();
            }
        });
    }
}
