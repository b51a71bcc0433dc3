package io.highwater.broker.observe.http;

import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.observe.history.HistoryQuery;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.scheduling.Clock;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /api/local}: what this broker knows about itself, for other brokers. Takes an
 * {@link InspectionRequest} as JSON, see {@link LocalFormat}. Event loops.
 */
public final class LocalRoute implements HttpRoutes {
    /** Where other brokers ask. */
    static final String PATH = "/api/local";

    /** A few bytes of JSON become a map on the heap. The longest questions of brokers have less than half as many. */
    static final int MOST_TOKENS = 400_000;

    private static final int BAD_REQUEST = 400;
    private static final int TOO_LARGE = 413;

    private final BrokerStatus status;
    private final Clock clock;
    private final JsonAnswers answers;

    /** Apart, so that a coordinator that stands still does not make this broker seem silent. */
    private final JsonAnswers answersOfCoordinators;

    /** Answers are made on {@code thread}. */
    public LocalRoute(BrokerStatus status, AnswerThread thread) {
        this.status = status;
        this.clock = thread.clock();
        this.answers = new JsonAnswers(thread);
        this.answersOfCoordinators = new JsonAnswers(thread);
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.post(PATH, this::read));
    }

    private void read(HttpServerRequest request) throws BadRequestException {
        String length = request.getHeader("Content-Length");
        if (length == null || !length.matches("\\d{1,9}") || Integer.parseInt(length) > QuestionReader.MOST_BYTES) {
            throw new BadRequestException(
                    TOO_LARGE, "a question says how long it is, at most " + QuestionReader.MOST_BYTES + " bytes");
        }
        QuestionReader.read(request, clock, text -> answers.answer(request, () -> answerOrPassOn(request, text)));
    }

    /** A question that is passed on is parsed again in its turn: only its bytes are in the client's account. */
    private @Nullable CompletionStage<? extends Record> answerOrPassOn(
            HttpServerRequest request, Supplier<String> text) {
        JsonObject question = parse(text.get());
        if (!LocalFormat.asksCoordinators(question)) {
            return answer(question);
        }
        ClientAccount.of(request).onLoop(() -> answersOfCoordinators.answer(request, () -> answer(parse(text.get()))));
        return null;
    }

    private static JsonObject parse(String text) {
        try {
            if (Json.hasMoreTokens(text, MOST_TOKENS)) {
                throw refusal(TOO_LARGE, "a question has at most " + MOST_TOKENS + " names, values and brackets");
            }
            return Json.parse(text);
        } catch (IllegalArgumentException e) {
            throw refusal(BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private CompletionStage<? extends Record> answer(JsonObject json) {

        try {
            if (json.getValue("history") != null) {
                HistoryQuery query =
                        Json.read(json, LocalFormat.HistoryRequest.class).history();
                return CompletableFuture.completedFuture(new LocalFormat.HistoryResponse(
                        LocalFormat.VERSION,
                        status.nodeId(),
                        status.clusterId(),
                        status.history().answer(query)));
            }
            LocalFormat.checkVersion(json);
            return status.answer(Json.read(json, InspectionRequest.class))
                    .thenApply(response -> new LocalFormat.Response(
                            LocalFormat.VERSION, status.nodeId(), status.clusterId(), response));
        } catch (IllegalArgumentException e) {
            // Jackson wraps what a record says about its members.
            Throwable cause = e.getCause() instanceof ValueInstantiationException refused ? refused.getCause() : null;
            throw refusal(BAD_REQUEST, String.valueOf((cause == null ? e : cause).getMessage()));
        }
    }

    private static CompletionException refusal(int status, String sentence) {
        return new CompletionException(new BadRequestException(status, sentence));
    }
}
