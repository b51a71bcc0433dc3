package io.highwater.console.http;

import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.Route;
import io.highwater.broker.observe.http.Viewer;
import io.highwater.console.step.ClusterSteps;
import io.highwater.console.view.Shared;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.WhyReport;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /api/why}, alone or with {@code ?group=NAME} or {@code ?topic=NAME}. The name is a parameter because a group can have any
 * name, also one that no path can hold. Event loops.
 */
public final class WhyRoute implements HttpRoutes {
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    private final Inquiry why;
    private final ClusterSteps steps;
    private final JsonAnswers answers;
    private final Shared<Inquiry.Answer> cluster;

    /** Answers are made on {@code thread}. */
    public WhyRoute(Inquiry why, ClusterSteps steps, AnswerThread thread) {
        this.why = why;
        this.steps = steps;
        this.cluster = new Shared<>(thread.clock());
        this.answers = new JsonAnswers(thread);
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get("/api/why", this::ask, "group", "topic"));
    }

    private void ask(HttpServerRequest request) throws BadRequestException {
        String group = request.getParam("group");
        String topic = request.getParam("topic");
        BooleanSupplier isGone = ClientAccount.of(request)::isGone;
        Viewer viewer = ClientAccount.of(request).viewer();
        if (group != null && topic != null) {
            throw new BadRequestException(BAD_REQUEST, "ask /api/why, /api/why?group=NAME or /api/why?topic=NAME");
        }
        answers.answer(
                request,
                () -> (group != null
                                ? why.group(group, isGone)
                                : topic != null ? why.topic(topic, isGone) : cluster.get(why::cluster))
                        .thenCompose(answer -> viewer.<@Nullable WhyReport>sees(answer::seenBy))
                        .thenApply(report -> found(report, group != null ? "group " + group : "topic " + topic))
                        .thenCompose(steps::explain));
    }

    private static WhyReport found(@Nullable WhyReport report, String subject) {
        if (report == null) {
            throw new CompletionException(new BadRequestException(NOT_FOUND, "there is no " + subject));
        }
        return report;
    }
}
