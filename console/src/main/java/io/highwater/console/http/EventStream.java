package io.highwater.console.http;

import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.Answers;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.broker.observe.http.Json;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A response that is a stream of server-sent events. The answer thread writes events, the connection's event loop sends
 * them. Nothing is kept for a slow reader: while {@link #isBusy}, nothing should be written. A stream whose event
 * is longer than an answer may be is closed.
 */
final class EventStream implements LiveStream.Sink {
    private final HttpServerResponse response;
    private final ClientAccount client;
    private final Context context;
    private final AnswerThread thread;

    /** Events that have not been written yet, or that the socket has not taken. */
    private final AtomicInteger unsent = new AtomicInteger();

    /** On the response's event loop. */
    EventStream(HttpServerResponse response, ClientAccount client, AnswerThread thread) {
        this.thread = thread;
        this.response = response;
        this.client = client;
        this.context = Objects.requireNonNull(Vertx.currentContext());
        response.setChunked(true)
                .putHeader("Content-Type", "text/event-stream; charset=utf-8")
                .putHeader("Cache-Control", "no-store")
                .putHeader("X-Accel-Buffering", "no")
                .putHeader("X-Content-Type-Options", "nosniff");
        response.exceptionHandler(Answers::wentAway);
        response.write("retry: 1000\n\n").onFailure(Answers::wentAway);
    }

    @Override
    public boolean isBusy() {
        return unsent.get() > 0 || !client.hasRoom();
    }

    @Override
    public void send(String event, Object data) {
        write(() -> Json.write("event: " + event + "\ndata: ", data, "\n\n", client.maxAnswerBytes()));
    }

    @Override
    public void stillHere() {
        write(() -> Buffer.buffer(": still here\n\n"));
    }

    @Override
    public void end(String reason) {
        client.close(reason);
    }

    /** @param event gives null if it is too long */
    private void write(Supplier<@Nullable Buffer> event) {
        unsent.incrementAndGet();
        thread.whenRoom(client, () -> {
            Buffer text = client.isGone() ? null : event.get();
            if (text == null) {
                client.close(client.whyTooLong());
                return;
            }
            int bytes = text.length();
            client.add(bytes);
            context.runOnContext(
                    hopped -> response.write(text).onFailure(Answers::wentAway).onComplete(written -> {
                        client.release(bytes);
                        unsent.decrementAndGet();
                    }));
        });
    }
}
