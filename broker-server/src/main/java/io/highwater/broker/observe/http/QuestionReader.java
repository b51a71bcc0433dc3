package io.highwater.broker.observe.http;

import io.highwater.broker.time.LoopClock;
import io.highwater.scheduling.Clock;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the body of a question from another broker. Only bytes that have arrived count: a client that announces a long
 * body and sends nothing takes no room. The request's event loop.
 */
final class QuestionReader {
    /** One question is no longer than this. */
    static final int MOST_BYTES = 4 << 20;

    /** The longest time that a question may take to arrive. */
    private static final long MOST_MS = 10_000;

    private static final int UNAVAILABLE = 503;

    private final HttpServerRequest request;
    private final ClientAccount client;
    private final List<Buffer> pieces = new ArrayList<>();
    private boolean isRefused;

    private QuestionReader(HttpServerRequest request) {
        this.request = request;
        this.client = ClientAccount.of(request);
    }

    /**
     * Reads it. If there is no room for it, the answer is 503.
     *
     * @param onArrived gets the means to make its text, on any thread
     */
    static void read(HttpServerRequest request, Clock clock, Consumer<Supplier<String>> onArrived) {
        QuestionReader reader = new QuestionReader(request);
        Vertx vertx = Objects.requireNonNull(Vertx.currentContext()).owner();
        Runnable cancelLimit = new LoopClock(vertx, clock)
                .after(MOST_MS, () -> reader.client.close("its question has not arrived within " + MOST_MS + " ms"));
        request.handler(reader::add)
                .end()
                .onComplete(ended -> cancelLimit.run())
                .onFailure(Answers::wentAway)
                .onSuccess(ended -> {
                    if (!reader.isRefused) {
                        onArrived.accept(reader::text);
                    }
                });
    }

    private void add(Buffer piece) {
        if (isRefused) {
            return;
        }
        if (client.takeForRequest((long) piece.length() + RequestMeter.PART_BYTES)) {
            pieces.add(piece);
        } else {
            isRefused = true;
            pieces.clear();
            Answers.error(request, UNAVAILABLE, client.noRoom());
        }
    }

    private String text() {
        Buffer whole = Buffer.buffer(pieces.stream().mapToInt(Buffer::length).sum());
        pieces.forEach(whole::appendBuffer);
        return whole.toString();
    }
}
