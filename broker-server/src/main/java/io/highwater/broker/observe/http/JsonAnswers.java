package io.highwater.broker.observe.http;

import io.highwater.broker.security.LogText;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;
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
 * Answers the requests of one route with JSON, in the turns of an {@link AnswerQueue}. The answer thread computes and
 * writes it; event loops only receive and send. Nothing more is begun for a client that has gone.
 */
public final class JsonAnswers {
    /** For the wait and the work together. */
    private static final long MOST_SECONDS = 30;

    private static final int OK = 200;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;
    private static final Logger LOG = LoggerFactory.getLogger(JsonAnswers.class);

    private final AnswerThread thread;
    private final AnswerQueue queue;

    /** Answers are computed on {@code thread}. */
    public JsonAnswers(AnswerThread thread) {
        this.thread = thread;
        this.queue = thread.newQueue();
    }

    /**
     * Answers. On the event loop of the request.
     *
     * @param question called on the answer thread; a failure with {@link BadRequestException} is answered with its
     *     sentence, and a result of null not at all: it has sent its own answer, or passed the request on
     */
    public void answer(HttpServerRequest request, Supplier<? extends @Nullable CompletionStage<?>> question) {
        Turn turn = new Turn(request, question);
        if (!queue.add(turn, request.remoteAddress().hostAddress())) {
            Answers.error(request, UNAVAILABLE, AnswerQueue.FULL);
            return;
        }
        // Work that has begun keeps its place until it has ended.
        turn.client.whenGone(() -> {
            if (queue.withdraw(turn)) {
                turn.body.complete(null);
            }
        });
        var unused = turn.body.orTimeout(MOST_SECONDS, TimeUnit.SECONDS).whenComplete(turn::end);
    }

    private final class Turn implements Runnable {
        private final HttpServerRequest request;
        private final ClientAccount client;
        private final Supplier<? extends @Nullable CompletionStage<?>> question;

        /** Null if nothing is to be sent. */
        private final CompletableFuture<@Nullable Buffer> body = new CompletableFuture<>();

        Turn(HttpServerRequest request, Supplier<? extends @Nullable CompletionStage<?>> question) {
            this.request = request;
            this.client = ClientAccount.of(request);
            this.question = question;
        }

        @Override
        public void run() {
            try {
                CompletionStage<?> answer = isUnwanted() ? null : question.get();
                if (answer == null) {
                    body.complete(null);
                } else {
                    var unused = answer.thenAcceptAsync(this::write, thread).exceptionally(this::fail);
                }
            } catch (RuntimeException e) {
                fail(e);
            }
        }

        private boolean isUnwanted() {
            return client.isGone() || body.isDone();
        }

        private void write(@Nullable Object value) {
            if (isUnwanted()) {
                body.complete(null);
                return;
            }
            Buffer text = Json.write("", Objects.requireNonNull(value), "", client.mostBytes());
            if (text == null) {
                fail(new BadRequestException(UNAVAILABLE, client.noRoom()));
            } else {
                body.complete(text);
            }
        }

        private @Nullable Void fail(Throwable failure) {
            body.completeExceptionally(failure);
            return null;
        }

        void end(@Nullable Buffer text, @Nullable Throwable failure) {
            queue.end(this);
            if (text != null) {
                Answers.end(request, OK, Answers.JSON, text);
            } else if (failure != null && !client.isGone()) {
                refuse(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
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
