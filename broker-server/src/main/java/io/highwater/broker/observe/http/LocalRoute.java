package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.observe.status.BrokerStatus;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * {@code /api/local}: what this broker knows about itself, for other brokers and scripts. Takes an
 * {@link InspectionRequest} as JSON, in any version of {@link LocalFormat}. Event loops.
 */
public final class LocalRoute implements HttpRoutes {
    /** Where other brokers ask. */
    static final String PATH = "/api/local";

    private static final int BAD_REQUEST = 400;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int TOO_LARGE = 413;

    private final BrokerStatus status;
    private final StepCommands steps;
    private final JsonAnswers answers;
    private final QuestionReader questions = new QuestionReader();

    /** Answers are made on {@code thread}. */
    public LocalRoute(BrokerStatus status, StepCommands steps, AnswerThread thread) {
        this.status = status;
        this.steps = steps;
        this.answers = new JsonAnswers(thread);
    }

    @Override
    public boolean take(HttpServerRequest request) {
        if (!request.path().equals(PATH)) {
            return false;
        }
        String length = request.getHeader("Content-Length");
        if (!request.method().equals(HttpMethod.POST)) {
            Answers.error(
                    request,
                    METHOD_NOT_ALLOWED,
                    "post a question here: {\"replicas\":[{\"topic\":\"orders\",\"partition\":0}]}");
        } else if (length == null
                || !length.matches("\\d{1,9}")
                || Integer.parseInt(length) > QuestionReader.MOST_BYTES) {
            Answers.error(
                    request,
                    TOO_LARGE,
                    "a question says how long it is, at most " + QuestionReader.MOST_BYTES + " bytes");
        } else {
            read(request);
        }
        return true;
    }

    private void read(HttpServerRequest request) {
        Vertx vertx = Objects.requireNonNull(Vertx.currentContext()).owner();
        questions
                .read(vertx, request)
                .onSuccess(question -> answers.answer(request, () -> {
                    try {
                        return answer(question.text());
                    } finally {
                        questions.answered(question);
                    }
                }))
                .onFailure(Answers::wentAway);
    }

    private CompletionStage<? extends Record> answer(String text) {
        try {
            JsonObject json = Json.parse(text);
            return LocalFormat.versionOf(json) == LocalFormatV1.VERSION
                    ? answer(Json.read(json, LocalFormatV1.Request.class))
                    : status.answer(Json.read(json, InspectionRequest.class))
                            .thenApply(response -> LocalFormat.response(status.nodeId(), status.clusterId(), response));
        } catch (IllegalArgumentException e) {
            throw new CompletionException(new BadRequestException(BAD_REQUEST, String.valueOf(e.getMessage())));
        } catch (BadRequestException e) {
            throw new CompletionException(e);
        }
    }

    private CompletionStage<LocalFormatV1.Response> answer(LocalFormatV1.Request request) throws BadRequestException {
        LocalFormatV1.Step step = request.step();
        Record held = step == null ? null : steps.run(String.valueOf(step.verb()), step.follower());
        return status.answer(request.inspection())
                .thenCombine(
                        status.answer(request.highWatermarks()),
                        (inspection, highWatermarks) -> LocalFormatV1.response(
                                status.nodeId(), status.clusterId(), inspection, highWatermarks, held));
    }
}
