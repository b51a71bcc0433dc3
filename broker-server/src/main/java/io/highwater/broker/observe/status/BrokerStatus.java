package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.EventReport;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeQuery;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.RemoteState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.broker.inspection.journal.IsrChange;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.broker.observe.history.History;
import io.highwater.broker.partition.AcksSeen;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Stopwatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** What this broker knows about itself. Any thread; the lock of each replica is held for one look. */
public final class BrokerStatus {
    /**
     * Records that groups have not read may have to come from the disk; positions that come later in a request get no
     * timestamp.
     */
    private static final long MOST_READING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final int nodeId;
    private final Clock clock;
    private final String clusterId;
    private final Journal journal;
    private final IsrHistory isrHistory;
    private final History history;

    /** Null until the node serves as a broker, and on one that is only a controller. */
    private volatile @Nullable Hosted hosted;

    private volatile Function<Partition, @Nullable RemoteState> remoteParts = partition -> null;

    private volatile Supplier<List<String>> notLoaded = List::of;

    private volatile Supplier<List<Condition>> conditions = List::of;

    private record Hosted(
            Partitions partitions,
            CoordinatedGroups groups,
            CoordinatedTransactions transactions,
            GroupFactSource groupFacts,
            NodeFactSource node,
            LogOutlines outlines) {}

    /** Of a node that has no replicas yet. */
    public BrokerStatus(int nodeId, String clusterId, Journal journal, IsrHistory isrHistory, Clock clock) {
        this.clock = clock;
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.journal = journal;
        this.history = new History(clock);
        this.isrHistory = isrHistory;
    }

    /** From now on it has these. */
    public void serves(
            Partitions partitions,
            GroupCoordination groups,
            TransactionCoordination transactions,
            TrafficMetrics traffic,
            UnfinishedRecords unfinished,
            CommitMarks marks,
            Supplier<ClusterImage> image,
            NodeFactSource node,
            LogOutlines outlines) {
        hosted = new Hosted(
                partitions,
                new CoordinatedGroups(groups, clock),
                new CoordinatedTransactions(transactions),
                new GroupFactSource(groups, traffic, unfinished, marks, image, clock),
                node,
                outlines);
    }

    /** From now on replicas have these remote parts. */
    public void showRemoteParts(Function<Partition, @Nullable RemoteState> parts) {
        remoteParts = parts;
    }

    /** From now on {@link #conditions} has these. */
    public void showConditions(Supplier<List<Condition>> current) {
        conditions = current;
    }

    /** What is wrong with this node now, also if it is only a controller. */
    public List<Condition> conditions() {
        return conditions.get();
    }

    /** From now on {@link #notLoaded} has these. */
    public void showNotLoaded(Supplier<List<String>> sentences) {
        notLoaded = sentences;
    }

    /** A sentence for each codec and each metrics reporter that this node has to do without. */
    public List<String> notLoaded() {
        return notLoaded.get();
    }

    /** Its last hour; empty on a node that is only a controller. */
    public History history() {
        return history;
    }

    /** That of its node. */
    public Clock clock() {
        return clock;
    }

    /** The id of this node. */
    public int nodeId() {
        return nodeId;
    }

    /** The id of its cluster. */
    public String clusterId() {
        return clusterId;
    }

    /** Answers. Never fails; completes at once, unless it is asked for groups, transactions or outlines. */
    public CompletionStage<InspectionResponse> answer(InspectionRequest request) {
        Hosted here = hosted;
        GroupQuery query = request.groupFacts();
        CompletionStage<InspectionResponse> rest = withNode(here, request.node(), answer(here, request));
        if (query == null) {
            return rest;
        }
        List<Condition> disks = conditions().stream()
                .filter(each -> Cause.DISK_STALLED.is(each.cause()))
                .toList();
        List<String> stalled = disks.stream().map(Condition::text).toList();
        // A coordinator whose write hangs would never answer.
        boolean hangs = disks.stream().anyMatch(Condition::keepsFromServing);
        return rest.thenCombine(
                here == null || hangs
                        ? CompletableFuture.completedFuture(GroupFactSource.NOT_READY)
                        : here.groupFacts.answer(query),
                (response, facts) -> response.with(facts).withStalled(stalled));
    }

    private CompletionStage<InspectionResponse> withNode(
            @Nullable Hosted here, @Nullable NodeQuery query, CompletionStage<InspectionResponse> rest) {
        if (here == null || query == null) {
            return rest;
        }
        NodeFacts facts = here.node.answer(query, this::replica);
        return rest.thenApply(response -> response.withNode(facts))
                .thenCompose(response -> query.outlines()
                        ? here.outlines.addTo(response.replicas()).thenApply(response::withReplicas)
                        : CompletableFuture.completedFuture(response));
    }

    private CompletionStage<InspectionResponse> answer(@Nullable Hosted here, InspectionRequest request) {
        EventFilter events = request.events();
        IsrFilter isrChanges = request.isrChanges();
        InspectionResponse own = new InspectionResponse(
                replicas(here, request.replicas()),
                unread(here, request.positions()),
                events == null ? null : events(events),
                isrChanges == null ? List.of() : isrHistory.changes(isrChanges::accepts),
                List.of(),
                List.of(),
                request.acks() ? acks(here) : List.of(),
                here == null && (request.groups() || request.transactions()) ? GroupFactSource.NOT_READY : null,
                request.acks() ? notLoaded() : List.of(),
                List.of(),
                null);
        if (here == null || !(request.groups() || request.transactions())) {
            return CompletableFuture.completedFuture(own);
        }
        CompletionStage<CoordinatedGroups.Listing> groups = request.groups()
                ? here.groups
                        .matching(request::wantsGroup)
                        .exceptionally(failure -> CoordinatedGroups.Listing.NOT_READY)
                : CompletableFuture.completedFuture(CoordinatedGroups.Listing.NONE);
        CompletionStage<Optional<List<CoordinatedTransaction>>> transactions = request.transactions()
                ? here.transactions.open()
                : CompletableFuture.completedFuture(Optional.of(List.of()));
        return groups.thenCombine(
                transactions,
                (allGroups, openTransactions) -> new InspectionResponse(
                        own.replicas(),
                        own.unread(),
                        own.events(),
                        own.isrChanges(),
                        allGroups.groups(),
                        openTransactions.orElse(List.of()),
                        own.acks(),
                        allGroups.isReady() && openTransactions.isPresent() ? null : GroupFactSource.NOT_READY,
                        own.notLoaded(),
                        List.of(),
                        null));
    }

    /** Topics that clients have written to here without acks=all. */
    public List<TopicAcks> weakAcks() {
        return acks(hosted);
    }

    /** What this broker has seen of a replica that was removed from the ISR; null if it was not. */
    public @Nullable IsrChange isrChange(TopicPartition partition, int broker) {
        return isrHistory.change(partition, broker);
    }

    private List<ReplicaAnswer> replicas(@Nullable Hosted here, List<PartitionName> asked) {
        List<ReplicaAnswer> answers = new ArrayList<>(asked.size());
        for (PartitionName name : asked.subList(0, Math.min(asked.size(), InspectionRequest.MOST_REPLICAS))) {
            answers.add(
                    here == null
                            ? new ReplicaAnswer(null, Errors.BROKER_NOT_AVAILABLE.name())
                            : replica(here.partitions.lookup(name.topic(), name.partition())));
        }
        return answers;
    }

    private ReplicaAnswer replica(PartitionLookup found) {
        Partition partition = found.partition();
        return partition == null ? new ReplicaAnswer(null, found.error().name()) : replica(partition);
    }

    private ReplicaAnswer replica(Partition partition) {
        ReplicaState state = partition.stateUnlessHung();
        return state == null
                ? new ReplicaAnswer(null, Errors.REQUEST_TIMED_OUT.name())
                : new ReplicaAnswer(
                        state.with(remoteParts.apply(partition)),
                        null,
                        partition.leaderSide().isDiskFull());
    }

    private static List<Unread> unread(@Nullable Hosted here, List<Position> asked) {
        List<Unread> unread = new ArrayList<>();
        if (here == null) {
            return unread;
        }
        Stopwatch reading = new Stopwatch();
        for (Position each : asked.subList(0, Math.min(asked.size(), InspectionRequest.MOST_POSITIONS))) {
            Partition partition =
                    here.partitions.lookup(each.topic(), each.partition()).partition();
            if (partition != null && partition.role().leading()) {
                long logStartOffset = partition.logStartOffset();
                long lastStableOffset = partition.reads().lastStableOffset();
                long highWatermark = partition.highWatermark();
                boolean dated = each.offset() < highWatermark && reading.elapsedNanos() < MOST_READING_NANOS;
                unread.add(new Unread(
                        each.topic(),
                        each.partition(),
                        each.offset(),
                        logStartOffset,
                        highWatermark,
                        dated ? partition.remote().timestampAt(Math.max(each.offset(), logStartOffset)) : -1,
                        lastStableOffset));
            }
        }
        return unread;
    }

    private EventPage events(EventFilter filter) {
        int limit = Math.max(1, Math.min(filter.limit(), EventFilter.MOST));
        long count = journal.count();
        List<JournalEntry> found = filter.sinceNumber() < 0
                ? journal.newest(limit, filter::accepts)
                // Numbers begin anew with each process: one that has not been reached is of the process before.
                : journal.since(filter.sinceNumber() > count ? 0 : filter.sinceNumber(), limit, filter::accepts);
        long last = found.isEmpty() ? -1 : found.get(found.size() - 1).number();
        boolean cut = filter.sinceNumber() >= 0 && found.size() == limit;
        return new EventPage(
                cut ? last + 1 : Math.max(count, last + 1),
                found.stream().map(entry -> EventReport.of(nodeId, entry)).toList());
    }

    private List<TopicAcks> acks(@Nullable Hosted here) {
        if (here == null) {
            return List.of();
        }
        long sinceMs = clock.wallMs() - TopicAcks.REMEMBERED_MS;
        Map<String, TopicAcks> byTopic = new TreeMap<>();
        for (Partition partition : here.partitions.hosted()) {
            AcksSeen acks = partition.leaderSide().acksSeen();
            if (Math.max(acks.lastAtMs(), acks.unseenUntilMs()) > sinceMs) {
                String topic = partition.topicPartition().topic();
                byTopic.merge(
                        topic,
                        new TopicAcks(topic, acks.noneAtMs(), acks.leaderAtMs(), acks.unseenUntilMs()),
                        TopicAcks::latest);
            }
        }
        return List.copyOf(byTopic.values());
    }
}
