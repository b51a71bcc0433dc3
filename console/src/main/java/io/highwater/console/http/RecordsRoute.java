package io.highwater.console.http;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.highwater.broker.observe.http.Answers;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.broker.observe.http.HttpRights;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.Route;
import io.highwater.broker.observe.plugin.ConsoleContext;
import io.highwater.console.records.PartName;
import io.highwater.console.records.RecordQuery;
import io.highwater.console.records.RecordSearches;
import io.highwater.console.records.SearchCursor;
import io.highwater.console.records.SearchReport;
import io.highwater.console.records.ShownRecord;
import io.highwater.console.view.ClusterReport;
import io.highwater.console.view.Coverage;
import io.highwater.controlplane.TopicView;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /api/records/TOPIC} and below. {@link HttpRights} has checked that the user may read the topic. Event loops. */
public final class RecordsRoute implements HttpRoutes {
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final int NEWEST = 20;

    /** The newest first; {@code error} says why some are missing. */
    private record Newest(
            List<ShownRecord> records, @Nullable String error, Coverage coverage) {
        static Newest of(SearchReport step) {
            String problem = step.firstProblem();
            boolean isCut =
                    problem == null && step.next() != null && step.records().size() < NEWEST;
            if (isCut) {
                String reason = "older records are beyond the limits of one step of a search";
                return new Newest(
                        step.records(), reason, Coverage.of(step.coverage().wallMs(), List.of("Some " + reason + ".")));
            }
            return new Newest(step.records(), problem, step.coverage());
        }
    }

    private record One(@JsonUnwrapped ShownRecord record, Coverage coverage) {
        static One of(ShownRecord record, long wallMs) {
            List<String> gaps = record.lacksParts()
                            || Stream.of(record.decodedKey(), record.decodedValue())
                                    .anyMatch(part -> part != null && part.cut())
                    ? List.of("The record is too large to be shown whole.")
                    : List.of();
            return new One(record, Coverage.of(wallMs, gaps));
        }
    }

    private final ConsoleContext node;
    private final Supplier<@Nullable RecordSearches> records;
    private final JsonAnswers answers;

    /** Reads nothing yet. */
    public RecordsRoute(ConsoleContext node, Supplier<@Nullable RecordSearches> records) {
        this.records = records;
        this.node = node;
        this.answers = new JsonAnswers(node.thread());
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(
                        HttpRights.RECORDS + "TOPIC",
                        this::search,
                        "from",
                        "at",
                        "since",
                        "until",
                        "zone",
                        "as",
                        "case",
                        "partitions",
                        "text",
                        "in",
                        "limit",
                        "cursor",
                        "topicId"),
                Route.get(HttpRights.RECORDS + "TOPIC/NUMBER", this::newest, "topicId"),
                Route.get(HttpRights.RECORDS + "TOPIC/NUMBER/OFFSET", this::one, "as", "part", "topicId"));
    }

    private void search(HttpServerRequest request) throws BadRequestException {
        TopicView topic = topic(request);
        SearchCursor cursor = SearchParameters.cursor(request, topic);
        RecordQuery query =
                SearchParameters.query(request, topic, cursor, node.clock().wallMs());
        answer(request, (searches, isGone) -> searches.step(topic, query, cursor, isGone));
    }

    private void newest(HttpServerRequest request) throws BadRequestException {
        TopicView topic = topic(request);
        RecordQuery query = RecordQuery.of(partition(request, topic), RecordQuery.Origin.END, -1, NEWEST);
        answer(
                request,
                (searches, isGone) -> searches.step(topic, query, null, isGone).thenApply(Newest::of));
    }

    private void one(HttpServerRequest request) throws BadRequestException {
        TopicView topic = topic(request);
        int partition = partition(request, topic);
        String offset = Route.part(request, 4);
        if (!offset.matches("\\d{1,18}")) {
            throw new BadRequestException(NOT_FOUND, "there is no offset " + offset);
        }
        long at = Long.parseLong(offset);
        PartName part = SearchParameters.part(request);
        if (part == null) {
            answer(
                    request,
                    (searches, isGone) -> searches.record(topic, partition, at, isGone)
                            .thenApply(found -> One.of(found, node.clock().wallMs())));
            return;
        }
        String file = topic.name() + "-" + partition + "-" + offset + (part.equals(PartName.VALUE) ? "" : "-" + part);
        answer(
                request,
                (searches, isGone) -> searches.bytes(topic, partition, at, part, isGone)
                        .thenApply(bytes -> new Answers.Download(file + ".bin", bytes)));
    }

    private void answer(HttpServerRequest request, BiFunction<RecordSearches, BooleanSupplier, CompletionStage<?>> work)
            throws BadRequestException {
        RecordSearches searches = records.get();
        if (searches == null) {
            throw new BadRequestException(UNAVAILABLE, "this node does not serve as a broker; ask one that does");
        }
        BooleanSupplier isGone = ClientAccount.of(request)::isGone;
        answers.answer(request, () -> work.apply(searches, isGone));
    }

    /** The topic in the path, if its records may be shown. */
    private TopicView topic(HttpServerRequest request) throws BadRequestException {
        String refusal = node.whyNoRecords();
        if (refusal != null) {
            throw new BadRequestException(FORBIDDEN, refusal);
        }
        String name = Route.part(request, 2);
        TopicView topic = node.image().get().topic(name);
        if (topic == null) {
            throw ApiRoutes.missing(node.image().get(), "topic " + name);
        }
        if (ClusterReport.isInternal(name)) {
            throw new BadRequestException(FORBIDDEN, "the records of Kafka's own topics are not shown");
        }
        SearchParameters.checkTopicId(request, topic);
        return topic;
    }

    private static int partition(HttpServerRequest request, TopicView topic) throws BadRequestException {
        String number = Route.part(request, 3);
        if (!number.matches("\\d{1,9}") || topic.partition(Integer.parseInt(number)) == null) {
            throw new BadRequestException(NOT_FOUND, "there is no partition " + topic.name() + "-" + number);
        }
        return Integer.parseInt(number);
    }
}
