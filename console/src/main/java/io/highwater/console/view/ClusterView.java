package io.highwater.console.view;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.InspectionRequest;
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
import io.highwater.broker.observe.lint.DurabilityLint;
import io.highwater.broker.observe.lint.LintFinding;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.broker.observe.status.Peers;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/**
 * One answer of what all brokers know: this broker's own part, and what the others answer. It waits for a silent broker
 * no longer than {@link Peers} does. Stages never fail but by a fault of ours. Any thread.
 */
public final class ClusterView {
    /** More partitions of a topic are a page further. */
    public static final int TOPIC_PAGE = 200;

    private final BrokerStatus self;
    private final Peers peers;
    private final Supplier<ClusterImage> image;
    private final IntSupplier controllerId;
    private final TopicSettings settings;
    private final LongSupplier wallClockMs;
    private final Executor merging;
    private final Shared<GroupsReport> groups = new Shared<>();
    private final Shared<TransactionsReport> transactions = new Shared<>();
    private final Shared<UsageReport> usage = new Shared<>();
    private final UsageMeter meter = new UsageMeter();
    private final SummaryCache summaries = new SummaryCache();
    private final RecentReports reports = new RecentReports(this::partitions);

    /**
     * Asks nothing yet.
     *
     * @param image the newest
     * @param controllerId the active controller, -1 if it is not known
     * @param merging where answers are put together
     */
    public ClusterView(
            BrokerStatus self,
            Peers peers,
            Supplier<ClusterImage> image,
            IntSupplier controllerId,
            TopicSettings settings,
            LongSupplier wallClockMs,
            Executor merging) {
        this.self = self;
        this.peers = peers;
        this.image = image;
        this.controllerId = controllerId;
        this.settings = settings;
        this.wallClockMs = wallClockMs;
        this.merging = merging;
    }

    /** All brokers and topics. */
    public CompletionStage<ClusterReport> cluster() {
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
            return summaries.get(
                    now,
                    controller,
                    late,
                    () -> new ClusterSummary(now, settings).report(self.clusterId(), self.nodeId(), controller, late));
        });
    }

    /** Whether there is such a topic, as far as this broker knows. */
    public boolean knowsTopic(String topic) {
        return image.get().topic(topic) != null;
    }

    /** Whether there is such a partition, as far as this broker knows. */
    public boolean knows(PartitionName name) {
        return image.get().partition(name.topic(), name.partition()) != null;
    }

    /** Whether there is such a broker, as far as this one knows. */
    public boolean knowsBroker(int id) {
        return image.get().broker(id) != null;
    }

    /** {@link #TOPIC_PAGE} partitions of a topic, from that one on; null if there is no such topic. */
    public @Nullable CompletionStage<TopicReport> topic(String name, int from) {
        TopicView topic = image.get().topic(name);
        if (topic == null) {
            return null;
        }
        int count = topic.partitions().size();
        List<PartitionName> page = new ArrayList<>();
        for (int index = from; index < Math.min(count, from + TOPIC_PAGE); index++) {
            page.add(new PartitionName(name, index));
        }
        return partitions(page).thenApply(reports -> new TopicReport(name, count, from + TOPIC_PAGE < count, reports));
    }

    /** Reports on each of these, in their order; one that does not exist says so in its error. */
    public CompletionStage<List<PartitionReport>> partitions(List<PartitionName> names) {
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

    /** The same for an open page, which may get what another page has asked for at most {@code maxAgeMs} ago. */
    public CompletionStage<List<PartitionReport>> partitions(List<PartitionName> names, long maxAgeMs) {
        return reports.get(image.get(), names, maxAgeMs);
    }

    private PartitionReport report(ClusterImage now, PartitionName name, Map<Integer, ReplicaAnswer> replicas) {
        PartitionView partition = now.partition(name.topic(), name.partition());
        return partition == null
                ? PartitionReport.missing(name)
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
    public CompletionStage<EventsReport> events(EventFilter filter, @Nullable EventCursor cursor, int broker) {
        ClusterImage now = image.get();
        boolean forward = cursor != null || filter.sinceWallMs() > 0;
        EventCursor from = cursor == null ? EventCursor.START : cursor;
        Map<Integer, InspectionRequest> requests = new HashMap<>();
        for (int id : allBrokers(now)) {
            if (broker < 0 || broker == id) {
                requests.put(id, InspectionRequest.events(filter.from(forward ? from.number(id) : -1)));
            }
        }
        return ask(now, requests).thenApply(answers -> {
            Map<Integer, EventPage> pages = new TreeMap<>();
            answers.forEach((id, answer) -> {
                if (answer.events() != null) {
                    pages.put(id, answer.events());
                }
            });
            return EventMerge.merge(pages, from, filter.limit(), forward);
        });
    }

    /**
     * Which replicas left the ISR, how often and for how long; what the leader says counts more than what others have
     * seen.
     */
    public CompletionStage<List<IsrChange>> isrChanges(IsrFilter filter) {
        return askAll(InspectionRequest.isrChanges(filter)).thenApply(IsrChangeMerge::merge);
    }

    /** All groups and how far they lag. */
    public CompletionStage<GroupsReport> groups() {
        return groups.get(this::askForGroups);
    }

    private CompletionStage<GroupsReport> askForGroups() {
        return askAll(InspectionRequest.coordinatedGroups()).thenCompose(answers -> {
            Map<Integer, List<CoordinatedGroup>> byCoordinator = new TreeMap<>();
            answers.forEach((broker, answer) -> byCoordinator.put(broker, answer.groups()));
            boolean isComplete = hasAllCoordinators(answers);
            return ranges(GroupMerge.partitions(byCoordinator))
                    .thenApply(ranges -> GroupMerge.merge(byCoordinator, ranges, isComplete));
        });
    }

    private boolean hasAllCoordinators(Map<Integer, InspectionResponse> answers) {
        ClusterImage now = image.get();
        TopicView offsets = now.topic(Topic.GROUP_METADATA_TOPIC_NAME);
        if (offsets == null) {
            return now.offset() >= 0;
        }
        return offsets.partitions().stream()
                .map(each -> answers.get(each.leader()))
                .allMatch(answer -> answer != null
                        && (answer.groupFacts() == null || answer.groupFacts().ready()));
    }

    private CompletionStage<Map<PartitionName, LogRange>> ranges(Set<PartitionName> names) {
        ClusterImage now = image.get();
        Map<Integer, List<Position>> byLeader = new HashMap<>();
        for (PartitionName name : names) {
            PartitionView partition = now.partition(name.topic(), name.partition());
            if (partition != null && partition.leader() != PartitionView.NO_LEADER) {
                byLeader.computeIfAbsent(partition.leader(), id -> new ArrayList<>())
                        .add(Position.atEnd(name));
            }
        }
        Map<Integer, InspectionRequest> requests = new HashMap<>();
        byLeader.forEach((leader, positions) -> requests.put(leader, InspectionRequest.positions(positions)));
        return ask(now, requests).thenApply(answers -> {
            Map<PartitionName, LogRange> ranges = new HashMap<>();
            for (InspectionResponse answer : answers.values()) {
                for (Unread unread : answer.unread()) {
                    ranges.put(new PartitionName(unread.topic(), unread.partition()), unread.range());
                }
            }
            return ranges;
        });
    }

    /** The sizes and rates of topics, and the free space of brokers. */
    public CompletionStage<UsageReport> usage() {
        return usage.get(() -> askAll(InspectionRequest.NOTHING.with(new NodeQuery(false, true, List.of())))
                .thenApplyAsync(
                        answers -> {
                            Map<Integer, NodeFacts> facts = new TreeMap<>();
                            answers.forEach((broker, answer) -> {
                                if (answer.node() != null) {
                                    facts.put(broker, answer.node());
                                }
                            });
                            boolean isComplete =
                                    image.get().brokers().stream().allMatch(broker -> facts.containsKey(broker.id()));
                            return meter.report(facts, isComplete, wallClockMs.getAsLong());
                        },
                        merging));
    }

    /** All open transactions that a coordinator knows. */
    public CompletionStage<TransactionsReport> transactions() {
        return transactions.get(
                () -> askAll(InspectionRequest.openTransactions()).thenApply(TransactionMerge::merge));
    }

    /** What makes records less safe than they could be. */
    public CompletionStage<List<LintFinding>> lint() {
        return askAll(InspectionRequest.weakAcks()).thenApply(answers -> {
            Map<String, TopicAcks> acks = new TreeMap<>();
            answers.values()
                    .forEach(
                            answer -> answer.acks().forEach(seen -> acks.merge(seen.topic(), seen, TopicAcks::latest)));
            List<LintFinding> findings = new ArrayList<>();
            answers.forEach((broker, answer) ->
                    answer.notLoaded().forEach(sentence -> findings.add(LintFinding.notLoaded(broker, sentence))));
            findings.addAll(new DurabilityLint(image.get(), settings, acks, wallClockMs.getAsLong()).findings());
            return findings;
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
        requests.forEach((id, request) -> {
            BrokerView broker = now.broker(id);
            if (id == self.nodeId()) {
                asked.put(id, self.answer(request).thenApply(answer -> answer));
            } else if (broker != null && isAsked(broker)) {
                asked.put(id, peers.ask(broker, request));
            }
        });
        return BrokerAnswers.all(asked, merging);
    }
}
