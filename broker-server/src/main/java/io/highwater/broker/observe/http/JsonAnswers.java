package io.highwater.broker.observe.http;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.broker.limits.queue.TurnQueue.Turn;
import io.highwater.broker.security.LogText;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of one route with JSON, a few at a time and while there is room for answers. Each route has its
 * own queue, so that no broker waits for another one that waits for it. The answer thread computes and writes; event
 * loops only receive and send. Nothing more is begun for a client that has gone.
 */
public final class JsonAnswers {
    static final int PLACES = 4;

    /** For the work, without the wait for its turn. */
    private static final long MOST_SECONDS = 30;

    private static final int OK = 200;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;
    private static final Logger LOG = LoggerFactory.getLogger(JsonAnswers.class);

    private final AnswerThread thread;
    private final TurnQueue queue;

    /** Answers are computed on {@code thread}. */
    public JsonAnswers(AnswerThread thread) {
        this.thread = thread;
        this.queue = new TurnQueue(PLACES, thread.clock().delayed(MemoryBudget.TICK_MS));
    }

    /**
     * Answers. On the event loop of the request.
     *
     * @param question called on the answer thread; a failure with {@link BadRequestException} is answered with its
     *     sentence, and a result of null not at all: it has sent its own answer, or passed the request on. An
     *     {@link Answers.Download} is sent as it is
     */
    public void answer(HttpServerRequest request, Supplier<? extends @Nullable CompletionStage<?>> question) {
        ClientAccount client = ClientAccount.of(request);
        client.inTurn(queue, client::hasRoom, turn -> new Work(request, client, turn).begin(question));
    }

    private final class Work {
        private final HttpServerRequest request;
        private final ClientAccount client;
        private final Turn turn;

        /** Null if nothing is to be sent. */
        private final CompletableFuture<@Nullable Object> value = new CompletableFuture<>();

        Work(HttpServerRequest request, ClientAccount client, Turn turn) {
            this.request = request;
            this.client = client;
            this.turn = turn;
        }

        void begin(Supplier<? extends @Nullable CompletionStage<?>> question) {
            var unused = thread.clock()
                    .orTimeout(value, TimeUnit.SECONDS.toMillis(MOST_SECONDS))
                    .whenComplete(this::onComputed);
            thread.execute(() -> compute(question));
        }

        private void compute(Supplier<? extends @Nullable CompletionStage<?>> question) {
            try {
                CompletionStage<?> answer = client.isGone() || value.isDone() ? null : question.get();
                if (answer == null) {
                    value.complete(null);
                } else {
                    var unused = answer.thenApply(value::complete).exceptionally(value::completeExceptionally);
                }
            } catch (RuntimeException e) {
                value.completeExceptionally(e);
            }
        }

        private void onComputed(@Nullable Object answer, @Nullable Throwable failure) {
            if (answer != null && !client.isGone()) {
                thread.whenRoom(client, () -> write(answer));
                return;
            }
            turn.end();
            if (failure != null && !client.isGone()) {
                refuse(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
            }
        }

        private void write(Object answer) {
            try {
                if (answer instanceof Answers.Download file) {
                    Answers.download(request, OK, file);
                    return;
                }
                Buffer text = client.isGone() ? Buffer.buffer() : Json.write("", answer, "", client.maxAnswerBytes());
                if (text == null) {
                    Answers.error(request, UNAVAILABLE, client.whyTooLong());
                } else {
                    Answers.end(request, OK, Answers.JSON, text);
                }
            } catch (RuntimeException e) {
                refuse(e);
            } finally {
                turn.end();
            }
        }

        private void refuse(Throwable cause) {
            if (cause instanceof BadRequestException refused) {
                Answers.error(request, refused.status(), refused.sentence());
            } else if (cause instanceof TimeoutException) {
                Answers.error(request, UNAVAILABLE, "the answer was not ready within " + MOST_SECONDS + " s");
            } else {
                LOG.error("{} could not be answered", LogText.of(request.path()), cause);
                Answers.error(request, FAILED, "this could not be answered: " + cause);
            }
        }
    }
}
