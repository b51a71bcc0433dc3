package io.highwater.broker.observe.http;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers requests with JSON. The answer thread computes and writes it; event loops only receive and send. */
public final class JsonAnswers {
    private static final int OK = 200;
    private static final int FAILED = 500;
    private static final Logger LOG = LoggerFactory.getLogger(JsonAnswers.class);

    private final AnswerThread thread;

    /** Answers are computed on {@code thread}. */
    public JsonAnswers(AnswerThread thread) {
        this.thread = thread;
    }

    /**
     * Answers. On the event loop of the request.
     *
     * @param question called on the answer thread; a failure with {@link BadRequestException} is answered with its
     *     sentence
     */
    public void answer(HttpServerRequest request, Supplier<? extends CompletionStage<?>> question) {
        Context context = Objects.requireNonNull(Vertx.currentContext());
        thread.execute(() -> {
            CompletionStage<?> answer;
            try {
                answer = question.get();
            } catch (RuntimeException e) {
                answer = CompletableFuture.failedFuture(e);
            }
            var unused = answer.thenApplyAsync(
                            value -> Buffer.buffer(Json.write(Objects.requireNonNull(value))), thread)
                    .whenCompleteAsync((body, failure) -> end(request, context, body, failure), thread);
        });
    }

    private static void end(
            HttpServerRequest request, Context context, @Nullable Buffer body, @Nullable Throwable failure) {
        if (body != null) {
            context.runOnContext(hopped -> Answers.end(request, OK, Answers.JSON, body));
            return;
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof BadRequestException refused) {
            context.runOnContext(hopped -> Answers.error(request, refused.status(), refused.sentence()));
        } else {
            LOG.error("{} could not be answered", request.path(), cause);
            context.runOnContext(hopped -> Answers.error(request, FAILED, "this could not be answered: " + cause));
        }
    }
}
