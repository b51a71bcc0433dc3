package io.highwater.console.http;

import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.observe.http.Viewer;
import io.highwater.console.view.ClusterReport;
import io.highwater.console.view.ClusterView;
import io.highwater.console.view.Covered;
import io.highwater.console.view.EventCursor;
import io.highwater.console.view.EventsReport;
import io.highwater.console.view.GroupsReport;
import io.highwater.console.view.PartitionReport;
import io.highwater.console.view.Selection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/** Sends one open page what has changed, each kind of news at its own rate. The answer thread. */
final class LiveStream {
    /** More partitions in one stream are refused. */
    static final int MOST_PARTITIONS = 300;

    static final int DEFAULT_HZ = 2;

    /** More often is refused. */
    static final int MOST_HZ = 10;

    private static final long FULL_MS = 5_000;
    private static final long EVENTS_MS = 400;
    private static final long SLOW_MS = 1_000;

    /** A page that hears nothing for a few of these takes its broker for frozen. */
    private static final long STILL_HERE_MS = 1_000;

    private static final int FIRST_EVENTS = 200;

    private final ClusterView view;
    private final Viewer viewer;
    private final Wanted wanted;
    private final Sink sink;
    private final LongSupplier monotonicMs;
    private final List<Part> parts = new ArrayList<>();
    private List<PartitionReport> told = List.of();
    private @Nullable ClusterReport toldCluster;
    private @Nullable GroupsReport toldGroups;
    private final Map<String, List<String>> toldGaps = new HashMap<>();
    private Since since;
    private long toldAllAtMs;
    private long lastSentMs;
    private volatile boolean closed;

    /**
     * What a page asks for.
     *
     * @param partitions which, at most {@link #MOST_PARTITIONS}
     * @param events whether it shows events
     * @param since where its events begin
     * @param cluster whether it shows brokers and topics
     * @param groups whether it shows groups
     * @param hz how often partitions are looked at, in times a second
     * @param kind of events, as in {@link EventFilter}
     * @param selection its filter and sort are those of the groups if it shows them, or else of the topics
     */
    record Wanted(
            List<PartitionName> partitions,
            boolean events,
            Since since,
            boolean cluster,
            boolean groups,
            int hz,
            @Nullable String kind,
            Selection selection) {}

    /** Where the news go. */
    interface Sink {
        /** Whether the reader has not taken the last news yet, or there is no room for more. */
        boolean isBusy();

        void send(String event, Object data);

        void stillHere();

        void end(String reason);
    }

    LiveStream(ClusterView view, Viewer viewer, Wanted wanted, Sink sink, LongSupplier monotonicMs) {
        this.view = view;
        this.viewer = viewer;
        this.wanted = wanted;
        this.since = wanted.since;
        this.sink = sink;
        this.monotonicMs = monotonicMs;
        this.lastSentMs = nowMs();
        if (wanted.cluster) {
            parts.add(new Part(SLOW_MS, this::cluster));
        }
        if (wanted.groups) {
            parts.add(new Part(SLOW_MS, this::groups));
        }
        if (!wanted.partitions.isEmpty()) {
            parts.add(new Part(0, this::partitions));
        }
        if (wanted.events) {
            parts.add(new Part(EVENTS_MS, this::events));
        }
    }

    /** One kind of news; the next look at it begins when the last one has ended. */
    private static final class Part {
        final long periodMs;
        final Supplier<CompletionStage<?>> tell;
        long dueMs = Long.MIN_VALUE;
        volatile boolean underWay;

        Part(long periodMs, Supplier<CompletionStage<?>> tell) {
            this.periodMs = periodMs;
            this.tell = tell;
        }
    }

    long periodMs() {
        return 1_000 / wanted.hz;
    }

    /** Time has passed. */
    void tick() {
        if (closed || sink.isBusy()) {
            return;
        }
        long nowMs = nowMs();
        for (Part part : parts) {
            if (!part.underWay && part.dueMs <= nowMs) {
                begin(part, nowMs);
            }
        }
        if (nowMs - lastSentMs > STILL_HERE_MS) {
            lastSentMs = nowMs;
            sink.stillHere();
        }
    }

    private void begin(Part part, long nowMs) {
        part.underWay = true;
        part.dueMs = nowMs + part.periodMs;
        try {
            var unused = part.tell.get().whenComplete((done, failure) -> {
                part.underWay = false;
                if (failure != null && failure.getCause() instanceof AuthorizationException revoked) {
                    sink.end(String.valueOf(revoked.getMessage()));
                }
            });
        } catch (RuntimeException e) {
            part.underWay = false; // to be asked again
            throw e;
        }
    }

    private CompletionStage<?> partitions() {
        long nowMs = nowMs();
        boolean all = nowMs - toldAllAtMs >= FULL_MS || told.isEmpty();
        return view.partitions(viewer, wanted.partitions, periodMs() * 3 / 4).thenAccept(answer -> {
            List<PartitionReport> reports = answer.body().partitions();
            List<PartitionReport> news = new ArrayList<>();
            List<PartitionReport> nowTold = new ArrayList<>();
            for (int i = 0; i < reports.size(); i++) {
                PartitionReport report = reports.get(i);
                boolean isNews = all || report.isNewsAfter(told.get(i));
                if (isNews) {
                    news.add(report);
                }
                nowTold.add(isNews ? report : told.get(i));
            }
            told = nowTold;
            if (all) {
                toldAllAtMs = nowMs;
            }
            tell("partitions", new Covered<>(new ClusterView.Partitions(news), answer.coverage()), !news.isEmpty());
        });
    }

    private CompletionStage<?> events() {
        Since from = since;
        int limit = from.isForward() ? EventFilter.MOST : FIRST_EVENTS;
        EventFilter filter = new EventFilter(null, wanted.kind, -1, from.wallMs(), limit);
        return view.events(viewer, filter, from.cursor(), -1).thenAccept(answer -> {
            EventsReport report = answer.body();
            EventCursor next = EventCursor.parse(report.next());
            since = next == null ? from : new Since(next, from.wallMs());
            tell("events", answer, !report.events().isEmpty());
        });
    }

    private CompletionStage<?> cluster() {
        return view.cluster(viewer, wanted.groups ? wanted.selection.onlyNames() : wanted.selection)
                .thenAccept(answer -> {
                    tell("cluster", answer, answer.body().isNewsAfter(toldCluster));
                    toldCluster = answer.body();
                });
    }

    private CompletionStage<?> groups() {
        return view.groups(viewer, wanted.selection).thenAccept(answer -> {
            tell("groups", answer, !answer.body().equals(toldGroups));
            toldGroups = answer.body();
        });
    }

    /** The first answer of each kind is news, and so is one that has other gaps. */
    private void tell(String event, Covered<?> answer, boolean isNews) {
        List<String> gaps = answer.coverage().gaps();
        boolean hasOtherGaps = !gaps.equals(toldGaps.put(event, gaps));
        if (!closed && (isNews || hasOtherGaps)) {
            lastSentMs = nowMs();
            sink.send(event, answer);
        }
    }

    void close() {
        closed = true;
    }

    private long nowMs() {
        return monotonicMs.getAsLong();
    }
}
