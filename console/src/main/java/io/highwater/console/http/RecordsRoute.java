package io.highwater.console.http;

import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.HttpRights;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.NewestRecords;
import io.highwater.broker.observe.http.Route;
import io.highwater.broker.observe.plugin.ConsoleContext;
import io.highwater.console.view.ClusterReport;
import io.highwater.controlplane.PartitionView;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;

/** {@code /api/records/TOPIC/NUMBER}. {@link HttpRights} has checked that the user may read the topic. Event loops. */
public final class RecordsRoute implements HttpRoutes {
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final ConsoleContext node;
    private final JsonAnswers answers;

    /** Reads nothing yet. */
    public RecordsRoute(ConsoleContext node) {
        this.node = node;
        this.answers = new JsonAnswers(node.thread());
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get(HttpRights.RECORDS + "TOPIC/NUMBER", this::read));
    }

    private void read(HttpServerRequest request) throws BadRequestException {
        String refusal = node.whyNoRecords();
        if (refusal != null) {
            throw new BadRequestException(FORBIDDEN, refusal);
        }
        String topic = Route.part(request, 2);
        String number = Route.part(request, 3);
        PartitionView partition =
                number.matches("\\d{1,9}") ? node.image().get().partition(topic, Integer.parseInt(number)) : null;
        if (partition == null) {
            throw new BadRequestException(NOT_FOUND, "there is no partition " + topic + "-" + number);
        }
        if (ClusterReport.isInternal(topic)) {
            throw new BadRequestException(FORBIDDEN, "the records of Kafka's own topics are not shown");
        }
        NewestRecords records = node.records().get();
        if (records == null) {
            throw new BadRequestException(UNAVAILABLE, "this node does not serve as a broker; ask one that does");
        }
        answers.answer(request, () -> records.of(partition));
    }
}
