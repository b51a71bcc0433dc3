package io.highwater.console.http;

import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.observe.http.AnswerThread;
import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.broker.observe.http.ClientAccount;
import io.highwater.broker.observe.http.HttpRoutes;
import io.highwater.broker.observe.http.JsonAnswers;
import io.highwater.broker.observe.http.Route;
import io.highwater.broker.observe.http.Viewer;
import io.highwater.console.step.ClusterSteps;
import io.highwater.console.step.StepCommand;
import io.highwater.console.step.StepReport;
import io.highwater.console.view.ClusterView;
import io.highwater.console.view.Covered;
import io.highwater.console.view.EventCursor;
import io.highwater.console.view.LintReport;
import io.highwater.console.view.Selection;
import io.highwater.console.view.TopicReport;
import io.highwater.controlplane.ClusterImage;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code /api/...}: what this broker answers for the whole cluster, see docs/reference/http.md. Event loops. */
public final class ApiRoutes implements HttpRoutes {
    private static final int DEFAULT_EVENTS = 500;
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;
    private static final String STEP_OFF =
            "step mode is off; a broker that is for trying only can be started with highwater.step.enabled=true";

    private final ClusterView view;
    private final LiveStreams streams;
    private final ClusterSteps steps;
    private final AnswerThread thread;

    /** Answers are made on {@code thread}. */
    public ApiRoutes(ClusterView view, ClusterSteps steps, LiveStreams streams, AnswerThread thread) {
        this.view = view;
        this.streams = streams;
        this.thread = thread;
        this.steps = steps;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get("/api/cluster", json(this::cluster), "filter", "sort", "topic"),
                Route.get("/api/topics/NAME", json(this::topic), "from"),
                Route.get("/api/partitions/TOPIC/NUMBER", json(this::partition)),
                Route.get("/api/events", json(this::events), "partition", "broker", "kind", "since", "limit"),
                Route.get("/api/isr-changes", json(this::isrChanges), "partition", "broker"),
                Route.get("/api/groups", json(this::groups), "filter", "sort", "topic", "group"),
                Route.get("/api/usage", json(this::usage), "filter", "sort", "topic"),
                Route.get("/api/transactions", json(request -> view::transactions)),
                Route.get("/api/lint", json(this::lint), "filter", "limit"),
                Route.get(
                        "/api/live",
                        this::live,
                        "partitions",
                        "events",
                        "since",
                        "cluster",
                        "groups",
                        "hz",
                        "kind",
                        "filter",
                        "sort",
                        "topic",
                        "group"),
                Route.get("/api/step", json(request -> viewer -> step(viewer, StepCommand.LOOK, -1))),
                Route.post("/api/step/hold", json(this::stepCommand), "broker", "follower"),
                Route.post("/api/step/release", json(this::stepCommand), "broker", "follower"),
                Route.post("/api/step/expire", json(this::stepCommand), "broker"),
                Route.post("/api/step/end", json(this::stepCommand), "broker", "follower"),
                Route.post("/api/step/local", json(this::stepHere), "verb", "follower"));
    }

    /** Checks a request on its event loop, and returns the work for the answer thread. */
    private interface Question {
        Function<Viewer, CompletionStage<?>> read(HttpServerRequest request) throws BadRequestException;
    }

    private Route.Handler json(Question question) {
        JsonAnswers answers = new JsonAnswers(thread);
        return request -> {
            Viewer viewer = ClientAccount.of(request).viewer();
            Function<Viewer, CompletionStage<?>> work = question.read(request);
            answers.answer(request, () -> work.apply(viewer));
        };
    }

    private Function<Viewer, CompletionStage<?>> cluster(HttpServerRequest request) throws BadRequestException {
        Selection selection = selection(request, Selection.TOPIC_SORTS);
        return viewer -> view.cluster(viewer, selection);
    }

    private Function<Viewer, CompletionStage<?>> usage(HttpServerRequest request) throws BadRequestException {
        Selection selection = selection(request, Selection.TOPIC_SORTS);
        return viewer -> view.usage(viewer, selection);
    }

    private Function<Viewer, CompletionStage<?>> groups(HttpServerRequest request) throws BadRequestException {
        Selection selection = selection(request, Selection.GROUP_SORTS);
        return viewer -> view.groups(viewer, selection);
    }

    private Function<Viewer, CompletionStage<?>> lint(HttpServerRequest request) throws BadRequestException {
        Selection selection = selection(request, List.of());
        int limit = (int) number(request, "limit", LintReport.MOST_FINDINGS, 0, LintReport.MOST_FINDINGS);
        return viewer -> view.lint(viewer, selection, limit);
    }

    private static Selection selection(HttpServerRequest request, List<String> columns) throws BadRequestException {
        Selection selection = new Selection(
                request.getParam("filter", ""),
                request.getParam("sort"),
                request.getParam("topic"),
                request.getParam("group"));
        if (selection.sort() != null && !columns.contains(selection.column())) {
            throw new BadRequestException(
                    BAD_REQUEST,
                    "sort=" + selection.sort() + " names no column; there are " + String.join(", ", columns));
        }
        return selection;
    }

    private Function<Viewer, CompletionStage<?>> topic(HttpServerRequest request) throws BadRequestException {
        String name = Route.part(request, 2);
        int from = (int) number(request, "from", 0, 0, Integer.MAX_VALUE - ClusterView.TOPIC_PAGE);
        requireTopic(name);
        return viewer -> {
            CompletionStage<Covered<TopicReport>> report = view.topic(viewer, name, from);
            return report == null ? CompletableFuture.failedFuture(missing(view.image(), "topic " + name)) : report;
        };
    }

    private Function<Viewer, CompletionStage<?>> partition(HttpServerRequest request) throws BadRequestException {
        String topic = Route.part(request, 2);
        String number = Route.part(request, 3);
        if (!number.matches("\\d{1,9}")) {
            throw new BadRequestException(NOT_FOUND, "a partition is at /api/partitions/TOPIC/NUMBER");
        }
        requireTopic(topic);
        PartitionName name = new PartitionName(topic, Integer.parseInt(number));
        if (!knows(name)) {
            throw new BadRequestException(NOT_FOUND, "topic " + name.topic() + " has no partition " + name.partition());
        }
        return viewer -> view.partition(viewer, name);
    }

    private Function<Viewer, CompletionStage<?>> events(HttpServerRequest request) throws BadRequestException {
        String kind = kindParameter(request);
        Since since = since(request);
        int limit = (int) number(request, "limit", DEFAULT_EVENTS, 1, EventFilter.MOST);
        EventFilter filter = new EventFilter(partitionParameter(request), kind, -1, since.wallMs(), limit);
        int broker = brokerParameter(request, "broker");
        return viewer -> view.events(viewer, filter, since.cursor(), broker);
    }

    private static Since since(HttpServerRequest request) throws BadRequestException {
        String text = request.getParam("since");
        EventCursor cursor = text == null ? null : EventCursor.parse(text);
        return text == null || cursor != null
                ? new Since(cursor, 0)
                : new Since(null, number(request, "since", 0, 0, Long.MAX_VALUE));
    }

    private static @Nullable String kindParameter(HttpServerRequest request) throws BadRequestException {
        String text = request.getParam("kind");
        for (String kind : text == null ? new String[0] : text.split(",", -1)) {
            if (kinds().noneMatch(kind::equals)) {
                throw new BadRequestException(
                        BAD_REQUEST,
                        "there is no kind " + kind + "; there are " + kinds().collect(Collectors.joining(", ")));
            }
        }
        return text;
    }

    private static Stream<String> kinds() {
        return Stream.of(JournalEntry.Kind.values()).map(Enum::name);
    }

    private Function<Viewer, CompletionStage<?>> isrChanges(HttpServerRequest request) throws BadRequestException {
        IsrFilter filter = new IsrFilter(partitionParameter(request), brokerParameter(request, "broker"));
        return viewer -> view.isrChanges(viewer, filter);
    }

    private void live(HttpServerRequest request) throws BadRequestException {
        String text = request.getParam("partitions");
        String[] listed = text == null || text.isEmpty() ? new String[0] : text.split(",", 0);
        if (listed.length > LiveStream.MOST_PARTITIONS) {
            throw new BadRequestException(
                    BAD_REQUEST,
                    "a stream follows at most " + LiveStream.MOST_PARTITIONS + " partitions, not " + listed.length);
        }
        List<PartitionName> names = new ArrayList<>();
        for (String each : listed) {
            PartitionName name = PartitionName.parse(each);
            if (name == null) {
                throw new BadRequestException(BAD_REQUEST, each + " names no partition; one is TOPIC-NUMBER");
            }
            names.add(name);
        }
        boolean wantsGroups = number(request, "groups", 0, 0, 1) == 1;
        LiveStream.Wanted wanted = new LiveStream.Wanted(
                names,
                number(request, "events", 0, 0, 1) == 1,
                since(request),
                number(request, "cluster", 0, 0, 1) == 1,
                wantsGroups,
                (int) number(request, "hz", LiveStream.DEFAULT_HZ, 1, LiveStream.MOST_HZ),
                kindParameter(request),
                selection(request, wantsGroups ? Selection.GROUP_SORTS : Selection.TOPIC_SORTS));
        if (!streams.open(request, wanted)) {
            throw new BadRequestException(
                    UNAVAILABLE,
                    "there are " + LiveStreams.MOST + " streams already; close one, or ask another broker");
        }
    }

    /** Where a broker posts a command that one other broker carries out. */
    public static String stepAtOneBroker(StepCommand command) {
        return "/api/step/local?verb=" + command.verb() + "&follower=" + command.follower();
    }

    private Function<Viewer, CompletionStage<?>> stepHere(HttpServerRequest request) throws BadRequestException {
        int follower = (int) number(request, "follower", -1, -1, Integer.MAX_VALUE);
        StepCommand command = new StepCommand(String.valueOf(request.getParam("verb")), follower);
        return viewer -> CompletableFuture.completedFuture(steps.here(command));
    }

    private Function<Viewer, CompletionStage<?>> stepCommand(HttpServerRequest request) throws BadRequestException {
        String verb = Route.part(request, 2);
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
        return viewer -> step(viewer, new StepCommand(verb, follower), leader);
    }

    private CompletionStage<StepReport> step(Viewer viewer, StepCommand command, int leader) {
        return steps.on(command, leader)
                .thenCompose(report -> report == null
                        ? CompletableFuture.failedFuture(new BadRequestException(
                                UNAVAILABLE, "broker " + leader + " does not answer; it may have done it, or not"))
                        : viewer.sees(report::seenBy));
    }

    /** A node without metadata cannot say that something does not exist. */
    static BadRequestException missing(ClusterImage image, String what) {
        return image.isUnread()
                ? new BadRequestException(
                        UNAVAILABLE, "this node has not read the metadata yet, so it knows no " + what)
                : new BadRequestException(NOT_FOUND, "there is no " + what);
    }

    private boolean knows(PartitionName name) {
        return view.image().partition(name.topic(), name.partition()) != null;
    }

    private void requireTopic(String name) throws BadRequestException {
        if (view.image().topic(name) == null) {
            throw missing(view.image(), "topic " + name);
        }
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
        if (!knows(name)) {
            throw missing(view.image(), "partition " + name);
        }
        return name;
    }

    private int brokerParameter(HttpServerRequest request, String parameter) throws BadRequestException {
        int id = (int) number(request, parameter, -1, 0, Integer.MAX_VALUE);
        if (id >= 0 && view.image().broker(id) == null) {
            throw missing(view.image(), "broker " + id);
        }
        return id;
    }

    static long number(HttpServerRequest request, String parameter, long otherwise, long least, long most)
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
