package io.highwater.console.http;

import io.highwater.broker.observe.http.Answers;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.broker.observe.http.Json;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A response that is a stream of server-sent events. The answer thread writes events, the connection's event loop sends
 * them. Nothing is kept for a slow reader: while {@link #isBusy}, nothing should be written. A stream whose event
 * has no room in the client's account is closed.
 */
final class EventStream implements LiveStream.Sink {
    private final HttpServerResponse response;
    private final ClientAccount client;
    private final Context context;

    /** The last event has not been written yet, or the socket has not taken it. */
    private volatile boolean busy;

    private volatile boolean closed;

    /** On the response's event loop. */
    EventStream(HttpServerResponse response, ClientAccount client) {
        this.response = response;
        this.client = client;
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
        write(Json.write("event: " + event + "\ndata: ", data, "\n\n", client.mostBytes()));
    }

    @Override
    public void stillHere() {
        write(Buffer.buffer(": still here\n\n"));
    }

    /** @param text null if it is too long */
    private void write(@Nullable Buffer text) {
        busy = true;
        if (text == null || !client.take(text.length())) {
            client.close(client.noRoom());
            return;
        }
        int bytes = text.length();
        context.runOnContext(hopped -> {
            if (closed || response.closed() || response.ended()) {
                return;
            }
            response.write(text).onFailure(Answers::wentAway).onComplete(written -> client.give(bytes));
            busy = response.writeQueueFull();
        });
    }

    @Override
    public void end() {
        closed = true;
        client.close("it does not read its stream");
    }
}
