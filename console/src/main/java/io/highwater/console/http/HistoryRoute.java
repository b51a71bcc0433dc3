package io.highwater.console.http;

import io.highwater.broker.inspection.Sight;
import io.highwater.broker.observe.history.HistoryQuery;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.Route;
import io.highwater.broker.observe.http.Viewer;
import io.highwater.broker.observe.plugin.ConsoleContext;
import io.highwater.console.view.ClusterHistory;
import io.highwater.console.view.ClusterView;
import io.highwater.console.view.HistoryReport;
import io.highwater.console.view.Selection;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code /api/history}, alone or with {@code ?topic=NAME} or {@code ?group=NAME}. Event loops. */
public final class HistoryRoute implements HttpRoutes {
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;

    private final Supplier<ClusterImage> image;
    private final ClusterView view;
    private final ClusterHistory history;
    private final JsonAnswers answers;

    /** Answers are made on the node's answer thread. */
    public HistoryRoute(ConsoleContext node, ClusterView view) {
        this.view = view;
        image = node.image();
        history = new ClusterHistory(node.status(), node.peers()::history, image, node.thread());
        answers = new JsonAnswers(node.thread());
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get("/api/history", this::ask, "group", "topic"));
    }

    private void ask(HttpServerRequest request) throws BadRequestException {
        String group = request.getParam("group");
        String name = request.getParam("topic");
        if (group != null && name != null) {
            throw new BadRequestException(BAD_REQUEST, "ask for a group or for a topic, not for both");
        }
        TopicView topic = name == null ? null : image.get().topic(name);
        if (name != null && topic == null) {
            throw ApiRoutes.missing(image.get(), "topic " + name);
        }
        HistoryQuery query = new HistoryQuery(topic == null ? null : topic.id().toString(), group);
        Viewer viewer = ClientAccount.of(request).viewer();
        answers.answer(
                request,
                () -> viewer.sees(Sight::isWhole)
                        .thenCompose(seesAll ->
                                seesAll || group == null ? history.of(query) : ofGroup(viewer, group, query)));
    }

    /** Its lag is the sum over all its topics. */
    private CompletionStage<HistoryReport> ofGroup(Viewer viewer, String group, HistoryQuery query) {
        return view.groups(viewer, new Selection("", null, null, group))
                .thenCompose(seen -> seen.coverage().filtered()
                                && seen.body().groups().stream().allMatch(each -> each.lag() < 0)
                        ? CompletableFuture.failedFuture(
                                new BadRequestException(
                                        FORBIDDEN,
                                        "the group has a topic that this user may not describe, or its topics are not known now"))
                        : history.of(query));
    }
}
