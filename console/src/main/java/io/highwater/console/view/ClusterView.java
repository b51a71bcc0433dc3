package io.highwater.console.view;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.GroupNames;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeQuery;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.broker.inspection.journal.IsrChange;
import io.highwater.broker.observe.http.Viewer;
import io.highwater.broker.observe.lint.DurabilityLint;
import io.highwater.broker.observe.lint.LintFinding;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.Peers;
import io.highwater.console.view.ClusterReport.TopicState;
import io.highwater.console.view.UsageReport.TopicUsage;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * One answer of what all brokers know: this broker's own part, and what the others answer. It waits for a silent broker
 * no longer than {@link Peers} does. Stages never fail but by a fault of ours. Any thread.
 */
public final class ClusterView {
    /** More partitions of a topic are a page further. */
    public static final int TOPIC_PAGE = 200;

    /** For this broker's own answer, which waits for its coordinators. */
    private static final long OWN_TIMEOUT_MS = 8_000;

    private final BrokerStatus self;
    private final Peers peers;
    private final Peers leaders;
    private final Supplier<ClusterImage> image;
    private final IntSupplier controllerId;
    private final TopicSettings settings;
    private final LongSupplier wallClockMs;
    private final Executor merging;
    private final Shared<Covered<GroupsReport>> groups;
    private final Shared<Covered<TransactionsReport>> transactions;
    private final Shared<Covered<UsageReport>> usage;
    private final Shared<Covered<LintReport>> lint;
    private final SelectionCache<List<TopicState>> selectedTopics = new SelectionCache<>();
    private final SelectionCache<Covered<GroupsReport>> selectedGroups = new SelectionCache<>();
    private final SelectionCache<CompletionStage<Covered<GroupsReport>>> foundGroups = new SelectionCache<>();
    private final UsageMeter meter = new UsageMeter();
    private final SummaryCache summaries = new SummaryCache();
    private final RecentReports reports;

    /**
     * Asks nothing yet.
     *
     * @param leaders answer questions that have only positions
     * @param image the newest
     * @param controllerId the active controller, -1 if it is not known
     * @param merging where answers are put together
     */
    public ClusterView(
            BrokerStatus self,
            Peers peers,
            Peers leaders,
            Supplier<ClusterImage> image,
            IntSupplier controllerId,
            TopicSettings settings,
            LongSupplier wallClockMs,
            Executor merging) {
        this.self = self;
        this.peers = peers;
        this.leaders = leaders;
        this.image = image;
        this.controllerId = controllerId;
        this.settings = settings;
        this.wallClockMs = wallClockMs;
        this.merging = merging;
        this.groups = new Shared<>(
                self.clock()::nanos,
                all -> all.body().groups().stream()
                        .mapToInt(GroupMerge::entriesOf)
                        .sum());
        this.transactions = new Shared<>(self.clock());
        this.usage =
                new Shared<>(self.clock()::nanos, all -> all.body().topics().size());
        this.lint =
                new Shared<>(self.clock()::nanos, all -> all.body().findings().size());
        this.reports = new RecentReports(this::reportsOn, self.clock());
    }

    /** Each answer passes here, before its list is selected and cut. */
    private <T extends Record> CompletionStage<Covered<T>> shown(Viewer viewer, CompletionStage<Covered<T>> whole) {
        return whole.thenCompose(all -> viewer.sees(sight -> new VisibleReports(sight).of(all)))
                .thenApplyAsync(
                        seen -> {
                            ClusterImage now = image.get();
                            return !now.isUnread()
                                    ? seen
                                    : new Covered<>(
                                            seen.body(),
                                            new Gaps()
                                                    .unread(now)
                                                    .and(seen.coverage())
                                                    .at(seen.coverage().wallMs()));
                        },
                        merging);
    }

    /** All brokers, the totals of all topics, and the selected topics. */
    public CompletionStage<Covered<ClusterReport>> cluster(Viewer viewer, Selection selection) {
        CompletionStage<Map<String, TopicUsage>> sizes = TopicLists.sortsByUsage(selection)
                ? allUsage().thenApply(all -> TopicLists.byName(all.body()))
                : CompletableFuture.completedFuture(Map.of());
        return shown(viewer, summary()).thenCombine(sizes, (all, used) -> {
            List<TopicState> selected = select(all.body(), used, selection);
            ClusterReport listed = all.body().listing(selected);
            Gaps gaps = new Gaps().and(all.coverage()).cut(listed.topics().size(), selected.size(), "topics");
            return new Covered<>(listed, gaps.at(all.coverage().wallMs()));
        });
    }

    private List<TopicState> select(ClusterReport all, Map<String, TopicUsage> used, Selection selection) {
        Supplier<List<TopicState>> selecting = () -> TopicLists.select(all.topics(), used, selection);
        return TopicLists.sortsByUsage(selection) ? selecting.get() : selectedTopics.get(all, selection, selecting);
    }

    private CompletionStage<Covered<ClusterReport>> summary() {
        return askAll(InspectionRequest.NOTHING).thenApply(answers -> {
            ClusterImage now = image.get();
            ClusterSummary.Late late = new ClusterSummary.Late(new TreeSet<>(), new TreeSet<>());
            for (BrokerView broker : now.brokers()) {
                if (isAsked(broker) && !answers.containsKey(broker.id())) {
                    late.all().add(broker.id());
                    if (peers.whySilent(broker) != null) {
                        late.silent().add(broker.id());
                    }
                }
            }
            int controller = controllerId.getAsInt();
            SummaryCache.Aged aged = summaries.get(
                    now,
                    controller,
                    late,
                    () -> new ClusterSummary(now, settings).report(self.clusterId(), self.nodeId(), controller, late));
            return new Covered<>(
                    aged.report(),
                    new Gaps().metadata(aged.report().controller()).at(wallClockMs.getAsLong() - aged.ageMs()));
        });
    }

    /** The newest that this broker has. */
    public ClusterImage image() {
        return image.get();
    }

    /** {@link #TOPIC_PAGE} partitions of a topic, from that one on; null if there is no such topic. */
    public @Nullable CompletionStage<Covered<TopicReport>> topic(Viewer viewer, String name, int from) {
        TopicView topic = image.get().topic(name);
        if (topic == null) {
            return null;
        }
        int count = topic.partitions().size();
        List<PartitionName> page = new ArrayList<>();
        for (int index = from; index < Math.min(count, from + TOPIC_PAGE); index++) {
            page.add(new PartitionName(name, index));
        }
        long askedMs = wallClockMs.getAsLong();
        return shown(
                viewer,
                reportsOn(page)
                        .thenApply(reports -> new Covered<>(
                                new TopicReport(name, count, from + TOPIC_PAGE < count, reports),
                                gapsOf(reports)
                                        .cut(reports.size(), count, "partitions")
                                        .at(askedMs))));
    }

    /** One partition; if it does not exist, its error says so. */
    public CompletionStage<Covered<PartitionReport>> partition(Viewer viewer, PartitionName name) {
        long askedMs = wallClockMs.getAsLong();
        return shown(
                viewer,
                reportsOn(List.of(name))
                        .thenApply(reports ->
                                new Covered<>(reports.get(0), gapsOf(reports).at(askedMs))));
    }

    private Gaps gapsOf(List<PartitionReport> reports) {
        List<Integer> unknown = reports.stream()
                .flatMap(report -> report.replicas().stream())
                .filter(replica -> !replica.known())
                .map(ReplicaStatus::broker)
                .toList();
        return new Gaps().metadata(controllerId.getAsInt()).silent(unknown, Set.of(), "some offsets are not known");
    }

    private CompletionStage<List<PartitionReport>> reportsOn(List<PartitionName> names) {
        ClusterImage now = image.get();
        Map<Integer, List<PartitionName>> byBroker = new HashMap<>();
        for (PartitionName name : names) {
            PartitionView partition = now.partition(name.topic(), name.partition());
            if (partition != null) {
                partition
                        .replicas()
                        .forEach(broker -> byBroker.computeIfAbsent(broker, id -> new ArrayList<>())
                                .add(name));
            }
        }
        Map<Integer, InspectionRequest> requests = new HashMap<>();
        byBroker.forEach((broker, replicas) -> requests.put(broker, InspectionRequest.replicas(replicas)));
        return ask(now, requests).thenApply(answers -> {
            Map<PartitionName, Map<Integer, ReplicaAnswer>> replicas = new HashMap<>();
            answers.forEach((broker, answer) -> {
                List<PartitionName> asked = byBroker.getOrDefault(broker, List.of());
                for (int i = 0; i < Math.min(asked.size(), answer.replicas().size()); i++) {
                    replicas.computeIfAbsent(asked.get(i), name -> new HashMap<>())
                            .put(broker, answer.replicas().get(i));
                }
            });
            return names.stream()
                    .map(name -> report(now, name, replicas.getOrDefault(name, Map.of())))
                    .toList();
        });
    }

    /** Reports on some partitions. */
    public record Partitions(List<PartitionReport> partitions) {}

    /** In their order, for an open page, which may get what another page has asked for at most {@code maxAgeMs} ago. */
    public CompletionStage<Covered<Partitions>> partitions(Viewer viewer, List<PartitionName> names, long maxAgeMs) {
        long oldestMs = wallClockMs.getAsLong() - maxAgeMs;
        return shown(
                viewer,
                reports.get(image.get(), names, maxAgeMs)
                        .thenApply(found -> new Covered<>(
                                new Partitions(found), gapsOf(found).at(oldestMs))));
    }

    private PartitionReport report(ClusterImage now, PartitionName name, Map<Integer, ReplicaAnswer> replicas) {
        PartitionView partition = now.partition(name.topic(), name.partition());
        return partition == null
                ? PartitionReport.missing(name, "there is no partition " + name)
                : new PartitionMerge(
                                partition,
                                settings.minInsyncReplicas(now, name.topic()),
                                now,
                                replicas,
                                broker -> self.isrChange(name.asKafkas(), broker))
                        .report();
    }

    /**
     * Events of all brokers.
     *
     * @param filter which; its numbers are not looked at
     * @param cursor where each broker goes on; null for the newest events, or for all since the filter's time if it has
     *     one
     * @param broker of that one only; -1 for all
     */
    public CompletionStage<Covered<EventsReport>> events(
            Viewer viewer, EventFilter filter, @Nullable EventCursor cursor, int broker) {
        long askedMs = wallClockMs.getAsLong();
        ClusterImage now = image.get();
        boolean forward = cursor != null || filter.sinceWallMs() > 0;
        EventCursor from = cursor == null ? EventCursor.START : cursor;
        Map<Integer, InspectionRequest> requests = new HashMap<>();
        for (int id : allBrokers(now)) {
            if (broker < 0 || broker == id) {
                requests.put(id, InspectionRequest.events(filter.from(forward ? from.number(id) : -1)));
            }
        }
        return shown(viewer, ask(now, requests).thenApply(answers -> {
            Map<Integer, EventPage> pages = new TreeMap<>();
            answers.forEach((id, answer) -> {
                if (answer.events() != null) {
                    pages.put(id, answer.events());
                }
            });
            EventsReport report = EventMerge.merge(pages, from, filter, forward);
            Gaps gaps = new Gaps()
                    .silent(requests.keySet(), pages.keySet(), "events may be missing")
                    .when(report.more(), forward ? "Later events follow." : "Older events are not listed.");
            return new Covered<>(report, gaps.at(askedMs));
        }));
    }

    /** By partition and broker. */
    public record Changes(List<IsrChange> changes) {}

    /**
     * Which replicas left the ISR, how often and for how long; what the leader says counts more than what others have
     * seen.
     */
    public CompletionStage<Covered<Changes>> isrChanges(Viewer viewer, IsrFilter filter) {
        long askedMs = wallClockMs.getAsLong();
        return shown(
                viewer,
                askAll(InspectionRequest.isrChanges(filter))
                        .thenApply(answers -> new Covered<>(
                                new Changes(IsrChangeMerge.merge(answers)),
                                silent(answers.keySet(), "changes or their reasons may be missing")
                                        .at(askedMs))));
    }

    private Gaps silent(Set<Integer> answered, String effect) {
        return new Gaps()
                .silent(image.get().brokers().stream().map(BrokerView::id).toList(), answered, effect);
    }

    /** The selected groups and how far they lag. */
    public CompletionStage<Covered<GroupsReport>> groups(Viewer viewer, Selection selection) {
        return groups.get(() -> askForGroups(null)).thenCompose(all -> {
            boolean isNamed = selection.group() != null || !selection.filter().isEmpty();
            return shown(
                            viewer,
                            all.body().more() && isNamed
                                    ? foundGroups.get(all, selection, () -> searchGroups(all, selection))
                                    : CompletableFuture.completedFuture(all))
                    .thenApply(seen -> seen.coverage().filtered() || isNamed
                            ? GroupMerge.select(seen, selection)
                            : selectedGroups.get(seen, selection, () -> GroupMerge.select(seen, selection)));
        });
    }

    /** If not all groups were read, the coordinators look for the wanted names. */
    private CompletionStage<Covered<GroupsReport>> searchGroups(Covered<GroupsReport> all, Selection selection) {
        return askForGroups(new GroupNames(selection.group(), selection.filter()))
                .thenApply(named -> {
                    GroupsReport found = named.body();
                    GroupsReport report = new GroupsReport(
                            found.more(),
                            found.complete(),
                            Math.max(found.total(), all.body().total()),
                            found.groups());
                    return new Covered<>(report, named.coverage());
                });
    }

    private CompletionStage<Covered<GroupsReport>> askForGroups(@Nullable GroupNames names) {
        long askedMs = wallClockMs.getAsLong();
        ClusterImage now = image.get();
        Map<Integer, CompletionStage<GroupPages.@Nullable Read>> asked = new HashMap<>();
        Set<Integer> brokers = allBrokers(now);
        for (int id : brokers) {
            asked.put(
                    id,
                    new GroupPages(
                                    request -> ask(now, id, request),
                                    names,
                                    brokers.size(),
                                    self.clock()::nanos,
                                    merging)
                            .read()
                            .thenApply(read -> read));
        }
        return BrokerAnswers.all(asked, merging)
                .thenCompose(byCoordinator -> ranges(GroupMerge.topics(byCoordinator))
                        .thenApply(ranges -> GroupMerge.merge(byCoordinator, ranges, image.get(), askedMs)));
    }

    private CompletionStage<Map<PartitionName, LogRange>> ranges(Set<String> topics) {
        ClusterImage now = image.get();
        Map<Integer, List<Position>> byLeader = new HashMap<>();
        for (String name : topics) {
            TopicView topic = now.topic(name);
            for (PartitionView partition : topic == null ? List.<PartitionView>of() : topic.partitions()) {
                List<Position> positions = byLeader.computeIfAbsent(partition.leader(), id -> new ArrayList<>());
                if (positions.size() < InspectionRequest.MOST_POSITIONS) {
                    positions.add(Position.atEnd(new PartitionName(name, partition.index())));
                }
            }
        }
        Map<Integer, CompletionStage<@Nullable InspectionResponse>> asked = new HashMap<>();
        byLeader.forEach((id, positions) -> {
            BrokerView leader = now.broker(id);
            InspectionRequest request = InspectionRequest.positions(positions);
            asked.put(id, leader == null || id == self.nodeId() ? ask(now, id, request) : leaders.ask(leader, request));
        });
        return BrokerAnswers.all(asked, merging).thenApply(answers -> {
            Map<PartitionName, LogRange> ranges = new HashMap<>();
            for (InspectionResponse answer : answers.values()) {
                for (Unread unread : answer.unread()) {
                    ranges.put(new PartitionName(unread.topic(), unread.partition()), unread.range());
                }
            }
            return ranges;
        });
    }

    /** The sizes and rates of the topics that {@link #cluster} lists, and the free space of brokers. */
    public CompletionStage<Covered<UsageReport>> usage(Viewer viewer, Selection selection) {
        return shown(viewer, allUsage()).thenCombine(shown(viewer, summary()), (all, summary) -> {
            Map<String, TopicUsage> used = TopicLists.byName(all.body());
            List<TopicState> selected = select(summary.body(), used, selection);
            ClusterReport listed = summary.body().listing(selected);
            List<TopicUsage> topics = listed.topics().stream()
                    .flatMap(topic -> Stream.ofNullable(used.get(topic.name())))
                    .toList();
            Gaps gaps = new Gaps().and(all.coverage()).cut(listed.topics().size(), selected.size(), "topics");
            return new Covered<>(
                    new UsageReport(all.body().complete(), all.body().brokers(), listed.more(), topics),
                    gaps.at(all.coverage().wallMs()));
        });
    }

    private CompletionStage<Covered<UsageReport>> allUsage() {
        long askedMs = wallClockMs.getAsLong();
        return usage.get(() -> askAll(InspectionRequest.NOTHING.with(new NodeQuery(false, true, List.of())))
                .thenApplyAsync(
                        answers -> {
                            Map<Integer, NodeFacts> facts = new TreeMap<>();
                            answers.forEach((broker, answer) -> {
                                if (answer.node() != null) {
                                    facts.put(broker, answer.node());
                                }
                            });
                            Gaps gaps = silent(facts.keySet(), "sizes and rates may be too low")
                                    .when(
                                            facts.values().stream().anyMatch(NodeFacts::more),
                                            "A broker has more topics than it measures.");
                            return new Covered<>(
                                    meter.report(facts, image.get(), wallClockMs.getAsLong()), gaps.at(askedMs));
                        },
                        merging));
    }

    /** The oldest open transactions that coordinators know. */
    public CompletionStage<Covered<TransactionsReport>> transactions(Viewer viewer) {
        long askedMs = wallClockMs.getAsLong();
        return shown(
                viewer,
                transactions.get(() -> askAll(InspectionRequest.openTransactions())
                        .thenApply(answers -> {
                            TransactionsReport report = TransactionMerge.merge(answers);
                            Gaps gaps = new Gaps()
                                    .coordinators(
                                            image.get(),
                                            Topic.TRANSACTION_STATE_TOPIC_NAME,
                                            Gaps.ready(answers),
                                            "transactions")
                                    .when(
                                            report.more(),
                                            "Only the oldest "
                                                    + report.transactions().size() + " transactions are listed.");
                            return new Covered<>(report, gaps.at(askedMs));
                        })));
    }

    /** What makes records less safe than they could be: at most {@code limit} findings whose topics match. */
    public CompletionStage<Covered<LintReport>> lint(Viewer viewer, Selection selection, int limit) {
        return shown(viewer, lint.get(this::allFindings)).thenApply(all -> {
            List<LintFinding> matching = all.body().findings().stream()
                    .filter(each -> selection.matches(Objects.requireNonNullElse(each.topic(), "")))
                    .toList();
            List<LintFinding> listed = matching.stream().limit(limit).toList();
            Gaps gaps = new Gaps().and(all.coverage()).cut(listed.size(), matching.size(), "findings");
            return new Covered<>(
                    new LintReport(all.body().warnings(), listed.size() < matching.size(), listed),
                    gaps.at(all.coverage().wallMs()));
        });
    }

    private CompletionStage<Covered<LintReport>> allFindings() {
        long askedMs = wallClockMs.getAsLong();
        return askAll(InspectionRequest.weakAcks()).thenApply(answers -> {
            Map<String, TopicAcks> acks = new TreeMap<>();
            answers.values()
                    .forEach(
                            answer -> answer.acks().forEach(seen -> acks.merge(seen.topic(), seen, TopicAcks::latest)));
            List<LintFinding> findings = new ArrayList<>();
            answers.forEach((broker, answer) ->
                    answer.notLoaded().forEach(sentence -> findings.add(LintFinding.notLoaded(broker, sentence))));
            findings.addAll(new DurabilityLint(image.get(), settings, acks, wallClockMs.getAsLong()).findings());
            int warnings = (int) findings.stream()
                    .filter(each -> each.severity().equals("warning"))
                    .count();
            Gaps gaps = silent(answers.keySet(), "some producers and codecs are not checked")
                    .metadata(controllerId.getAsInt());
            answers.forEach(
                    (broker, answer) -> gaps.when(
                            answer.acks().stream()
                                    .anyMatch(each -> each.unseenUntilMs() > askedMs - TopicAcks.REMEMBERED_MS
                                            && !Topic.isInternal(each.topic())),
                            "Broker " + broker
                                    + " has started within the last hour, and does not know with which acks producers wrote before."));
            return new Covered<>(new LintReport(warnings, false, findings), gaps.at(askedMs));
        });
    }

    private CompletionStage<Map<Integer, InspectionResponse>> askAll(InspectionRequest request) {
        ClusterImage now = image.get();
        Map<Integer, InspectionRequest> requests = new HashMap<>();
        allBrokers(now).forEach(id -> requests.put(id, request));
        return ask(now, requests);
    }

    private Set<Integer> allBrokers(ClusterImage now) {
        Set<Integer> ids = new TreeSet<>();
        ids.add(self.nodeId());
        now.brokers().forEach(broker -> ids.add(broker.id()));
        return ids;
    }

    private boolean isAsked(BrokerView broker) {
        return broker.id() != self.nodeId() && broker.endpoints().containsKey(BrokerConfig.HTTP_LISTENER);
    }

    /** The answers by broker; of those that give none, nothing. */
    private CompletionStage<Map<Integer, InspectionResponse>> ask(
            ClusterImage now, Map<Integer, InspectionRequest> requests) {
        Map<Integer, CompletionStage<@Nullable InspectionResponse>> asked = new HashMap<>();
        requests.forEach((id, request) -> asked.put(id, ask(now, id, request)));
        return BrokerAnswers.all(asked, merging);
    }

    private CompletionStage<@Nullable InspectionResponse> ask(ClusterImage now, int id, InspectionRequest request) {
        if (id == self.nodeId()) {
            CompletableFuture<@Nullable InspectionResponse> own =
                    self.answer(request).toCompletableFuture().thenApply(answer -> answer);
            return self.clock().completeOnTimeout(own, null, OWN_TIMEOUT_MS);
        }
        BrokerView broker = now.broker(id);
        if (broker == null || !isAsked(broker)) {
            return CompletableFuture.completedFuture(null);
        }
        // Groups and sizes are long answers, which a busy broker may never give within the short wait.
        boolean isLong = request.groups() || request.node() != null;
        return isLong && peers.whySilent(broker) == null
                ? peers.askPatiently(broker, request)
                : peers.ask(broker, request);
    }
}
