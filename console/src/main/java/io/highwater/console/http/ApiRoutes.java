package io.highwater.console.http;

import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.Answers;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.journal.IsrChange;
import io.highwater.broker.observe.journal.JournalEntry;
import io.highwater.broker.observe.lint.LintFinding;
import io.highwater.console.step.ClusterSteps;
import io.highwater.console.step.StepCommand;
import io.highwater.console.view.ClusterView;
import io.highwater.console.view.EventCursor;
import io.highwater.console.view.TopicReport;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /api/...}: what this broker answers for the whole cluster, see docs/http.md. Event loops. */
public final class ApiRoutes implements HttpRoutes {
    private static final String PREFIX = "/api/";
    private static final int DEFAULT_EVENTS = 500;
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;
    private static final String STEP_OFF =
            "step mode is off; a broker that is for trying only can be started with highwater.step.enabled=true";

    private final ClusterView view;
    private final LiveStreams streams;
    private final ClusterSteps steps;
    private final JsonAnswers answers;

    /** Answers are made on {@code thread}. */
    public ApiRoutes(ClusterView view, ClusterSteps steps, LiveStreams streams, AnswerThread thread) {
        this.view = view;
        this.streams = streams;
        this.answers = new JsonAnswers(thread);
        this.steps = steps;
    }

    @Override
    public boolean take(HttpServerRequest request) {
        if (!request.path().startsWith(PREFIX)) {
            return false;
        }
        try {
            route(request);
        } catch (BadRequestException e) {
            Answers.error(request, e.status(), e.sentence());
        }
        return true;
    }

    private void route(HttpServerRequest request) throws BadRequestException {
        List<String> path = List.of(request.path().substring(PREFIX.length()).split("/", -1));
        boolean posts = request.method().equals(HttpMethod.POST);
        if (posts) {
            post(request, path);
            return;
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            throw readOnly();
        }
        switch (path.get(0)) {
            case "cluster" -> answer(request, path, 1, view::cluster);
            case "topics" -> topic(request, path);
            case "partitions" -> partition(request, path);
            case "events" -> events(request, path);
            case "isr-changes" -> isrChanges(request, path);
            case "groups" -> answer(request, path, 1, view::groups);
            case "transactions" -> answer(request, path, 1, view::transactions);
            case "lint" -> answer(request, path, 1, () -> view.lint().thenApply(Findings::new));
            case "live" -> live(request);
            case "step" -> step(request, path);
            default -> throw unknown();
        }
    }

    /** An object with one list, so that it can get other members later. */
    private record Findings(List<LintFinding> findings) {}

    private record Changes(List<IsrChange> changes) {}

    private void post(HttpServerRequest request, List<String> path) throws BadRequestException {
        switch (path.get(0)) {
            case "step" -> stepCommand(request, path);
            default -> throw readOnly();
        }
    }

    private static BadRequestException readOnly() {
        return new BadRequestException(METHOD_NOT_ALLOWED, "nothing can be changed here, only read");
    }

    private void topic(HttpServerRequest request, List<String> path) throws BadRequestException {
        if (path.size() != 2) {
            throw new BadRequestException(NOT_FOUND, "a topic is at /api/topics/NAME");
        }
        String name = path.get(1);
        int from = (int) number(request, "from", 0, 0, Integer.MAX_VALUE - ClusterView.TOPIC_PAGE);
        requireTopic(name);
        answers.answer(request, () -> {
            CompletionStage<TopicReport> report = view.topic(name, from);
            return report == null
                    ? CompletableFuture.failedFuture(new BadRequestException(NOT_FOUND, "there is no topic " + name))
                    : report;
        });
    }

    private void partition(HttpServerRequest request, List<String> path) throws BadRequestException {
        if (path.size() != 3 || !path.get(2).matches("\\d{1,9}")) {
            throw new BadRequestException(NOT_FOUND, "a partition is at /api/partitions/TOPIC/NUMBER");
        }
        requireTopic(path.get(1));
        PartitionName name = new PartitionName(path.get(1), Integer.parseInt(path.get(2)));
        if (!view.knows(name)) {
            throw new BadRequestException(NOT_FOUND, "topic " + name.topic() + " has no partition " + name.partition());
        }
        answers.answer(request, () -> view.partitions(List.of(name)).thenApply(reports -> reports.get(0)));
    }

    private void events(HttpServerRequest request, List<String> path) throws BadRequestException {
        requireLength(path, 1);
        String kind = request.getParam("kind");
        if (kind != null && kinds().noneMatch(kind::equals)) {
            throw new BadRequestException(
                    BAD_REQUEST,
                    "there is no kind " + kind + "; there are " + kinds().collect(Collectors.joining(", ")));
        }
        Since since = since(request);
        int limit = (int) number(request, "limit", DEFAULT_EVENTS, 1, EventFilter.MOST);
        EventFilter filter = new EventFilter(partitionParameter(request), kind, -1, since.wallMs(), limit);
        int broker = brokerParameter(request, "broker");
        answers.answer(request, () -> view.events(filter, since.cursor(), broker));
    }

    private static Since since(HttpServerRequest request) throws BadRequestException {
        String text = request.getParam("since");
        EventCursor cursor = text == null ? null : EventCursor.parse(text);
        return text == null || cursor != null
                ? new Since(cursor, 0)
                : new Since(null, number(request, "since", 0, 0, Long.MAX_VALUE));
    }

    private static Stream<String> kinds() {
        return Stream.of(JournalEntry.Kind.values()).map(Enum::name);
    }

    private void isrChanges(HttpServerRequest request, List<String> path) throws BadRequestException {
        requireLength(path, 1);
        IsrFilter filter = new IsrFilter(partitionParameter(request), brokerParameter(request, "broker"));
        answers.answer(request, () -> view.isrChanges(filter).thenApply(Changes::new));
    }

    private void live(HttpServerRequest request) throws BadRequestException {
        List<PartitionName> names = new ArrayList<>();
        String listed = request.getParam("partitions");
        for (String each : listed == null || listed.isEmpty() ? new String[0] : listed.split(",")) {
            PartitionName name = PartitionName.parse(each);
            if (name == null) {
                throw new BadRequestException(BAD_REQUEST, each + " names no partition; one is TOPIC-NUMBER");
            }
            names.add(name);
        }
        if (names.size() > LiveStream.MOST_PARTITIONS) {
            throw new BadRequestException(
                    BAD_REQUEST,
                    "a stream follows at most " + LiveStream.MOST_PARTITIONS + " partitions, not " + names.size());
        }
        LiveStream.Wanted wanted = new LiveStream.Wanted(
                names,
                "1".equals(request.getParam("events")),
                since(request),
                "1".equals(request.getParam("cluster")),
                "1".equals(request.getParam("groups")),
                (int) number(request, "hz", LiveStream.DEFAULT_HZ, 1, LiveStream.MOST_HZ));
        if (!streams.open(request, wanted)) {
            throw new BadRequestException(
                    UNAVAILABLE,
                    "there are " + LiveStreams.MOST + " streams already; close one, or ask another broker");
        }
    }

    private void step(HttpServerRequest request, List<String> path) throws BadRequestException {
        requireLength(path, 1);
        answers.answer(request, () -> steps.on(StepCommand.LOOK, -1));
    }

    /** Where a broker posts a command that one other broker carries out. */
    public static String stepAtOneBroker(StepCommand command) {
        return "/api/step/local?verb=" + command.verb() + "&follower=" + command.follower();
    }

    private void stepCommand(HttpServerRequest request, List<String> path) throws BadRequestException {
        requireLength(path, 2);
        String verb = path.get(1);
        if (verb.equals("local")) {
            StepCommand command = new StepCommand(String.valueOf(request.getParam("verb")), (int)
                    number(request, "follower", -1, -1, Integer.MAX_VALUE));
            answers.answer(request, () -> CompletableFuture.completedFuture(steps.here(command)));
            return;
        }
        if (!steps.isEnabled()) {
            throw new BadRequestException(FORBIDDEN, STEP_OFF);
        }
        int leader = brokerParameter(request, "broker");
        int follower = brokerParameter(request, "follower");
        if (verb.equals("hold") && (leader < 0 || follower < 0)) {
            throw new BadRequestException(
                    BAD_REQUEST, "say whose fetches are to be held, and where: ?broker=LEADER&follower=ID");
        }
        if (verb.equals("release") && follower < 0) {
            throw new BadRequestException(BAD_REQUEST, "say whose fetch is to be released: ?follower=ID");
        }
        if (!List.of("hold", "release", "end").contains(verb)) {
            throw new BadRequestException(NOT_FOUND, "there are hold, release and end");
        }
        answers.answer(
                request,
                () -> steps.on(new StepCommand(verb, follower), leader).thenApply(report -> {
                    if (report == null) {
                        throw new CompletionException(new BadRequestException(
                                UNAVAILABLE, "broker " + leader + " does not answer; it may have done it, or not"));
                    }
                    return report;
                }));
    }

    private void answer(
            HttpServerRequest request, List<String> path, int length, Supplier<? extends CompletionStage<?>> question)
            throws BadRequestException {
        requireLength(path, length);
        answers.answer(request, question);
    }

    private void requireTopic(String name) throws BadRequestException {
        if (!view.knowsTopic(name)) {
            throw new BadRequestException(NOT_FOUND, "there is no topic " + name);
        }
    }

    private static void requireLength(List<String> path, int length) throws BadRequestException {
        if (path.size() != length) {
            throw unknown();
        }
    }

    private static BadRequestException unknown() {
        return new BadRequestException(
                NOT_FOUND,
                "there are /api/cluster, /api/topics/NAME, /api/partitions/TOPIC/NUMBER, /api/events, /api/isr-changes,"
                        + " /api/groups, /api/why, /api/transactions, /api/lint, /api/live and /api/step");
    }

    private @Nullable PartitionName partitionParameter(HttpServerRequest request) throws BadRequestException {
        String text = request.getParam("partition");
        if (text == null) {
            return null;
        }
        PartitionName name = PartitionName.parse(text);
        if (name == null) {
            throw new BadRequestException(BAD_REQUEST, text + " names no partition; one is TOPIC-NUMBER");
        }
        if (!view.knows(name)) {
            throw new BadRequestException(NOT_FOUND, "there is no partition " + name);
        }
        return name;
    }

    private int brokerParameter(HttpServerRequest request, String parameter) throws BadRequestException {
        int id = (int) number(request, parameter, -1, 0, Integer.MAX_VALUE);
        if (id >= 0 && !view.knowsBroker(id)) {
            throw new BadRequestException(NOT_FOUND, "there is no broker " + id);
        }
        return id;
    }

    private static long number(HttpServerRequest request, String parameter, long otherwise, long least, long most)
            throws BadRequestException {
        String text = request.getParam(parameter);
        if (text == null) {
            return otherwise;
        }
        long value = text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
        if (value < least || value > most) {
            throw new BadRequestException(
                    BAD_REQUEST, parameter + "=" + text + " is not a number from " + least + " to " + most);
        }
        return value;
    }
}
