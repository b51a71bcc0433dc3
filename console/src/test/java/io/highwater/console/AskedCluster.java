package io.highwater.console;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupFacts.GroupDetails;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.WhyReport;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.FollowerView;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The answers of brokers that do not exist, for {@code why} at controller 101. Topic "orders" has two partitions for each
 * broker, each with 20 records, a minimum ISR of two, and three replicas on successive brokers. Broker 1 coordinates.
 */
final class AskedCluster {
    static final int RECORDS = 20;

    final Set<Integer> fenced = new HashSet<>();
    final Set<Integer> silent = new HashSet<>();
    final Set<Integer> cordoned = new HashSet<>();
    final Set<Integer> lagging = new HashSet<>();

    /** Followers cannot fetch from these, and leaders wait for them. */
    final Set<Integer> unreachable = new HashSet<>();

    /** These fetch all the time and are in the ISR, but were last caught up 6 s ago. */
    final Set<Integer> behind = new HashSet<>();

    /** The only replica of the state of share groups; null without that topic. */
    @Nullable
    Integer shareStateBroker;

    final Set<Integer> silentVoters = new HashSet<>();
    final List<GroupDetails> groups = new ArrayList<>();
    IntFunction<@Nullable String> racks = id -> null;
    long laggingOffset = 5;
    IntUnaryOperator replicas = index -> 3;
    IntFunction<List<Condition>> conditions = id -> List.of();
    IntFunction<NodeFacts.RefusedClients> refused = id -> new NodeFacts.RefusedClients(List.of(), List.of());

    private final int size;
    private final int partitions;

    AskedCluster(int size) {
        this(size, 2 * size);
    }

    AskedCluster(int size, int partitions) {
        this.size = size;
        this.partitions = partitions;
    }

    List<Integer> brokers() {
        return IntStream.rangeClosed(1, size).boxed().toList();
    }

    /** Adds one without members, which has committed this offset in the first partitions. */
    void addGroup(String id, int partitions, long offset) {
        addGroup(id, "classic", partitions, offset);
    }

    void addGroup(String id, String type, int partitions, long offset) {
        var committed = IntStream.range(0, partitions)
                .mapToObj(index -> new CoordinatedGroup.Committed("orders", index, offset))
                .toList();
        var group = new CoordinatedGroup(id, type, "Empty", 0, committed, List.of());
        groups.add(new GroupDetails(group, List.of(), List.of(), null, List.of(), null, false, List.of()));
    }

    WhyReport why() {
        return inquiry().cluster().toCompletableFuture().join().seenBy(Sight.whole());
    }

    WhyReport whyTopic(String name) {
        return Objects.requireNonNull(
                inquiry().topic(name, () -> false).toCompletableFuture().join().seenBy(Sight.whole()));
    }

    WhyReport whyGroup(String id) {
        return Objects.requireNonNull(
                inquiry().group(id, () -> false).toCompletableFuture().join().seenBy(Sight.whole()));
    }

    /** The lines of the command, with their marks. */
    static String printed(WhyReport report) {
        return Stream.of(
                        report.shown().findings().stream().map(each -> (each.trouble() ? "! " : "- ") + each.text()),
                        report.shown().gaps().stream().map(gap -> "? " + gap),
                        Stream.of(report.summary()))
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }

    static int words(WhyReport report) {
        return printed(report).split("\\s+", -1).length;
    }

    static List<Finding> withCause(List<Finding> findings, String cause) {
        return findings.stream().filter(each -> each.cause().equals(cause)).toList();
    }

    private boolean hasQuorum() {
        return silentVoters.size() < 2;
    }

    private Inquiry inquiry() {
        ImageBuilder builder =
                new ImageBuilder().offset(1).topic(topic("orders", partitions)).topic(topic("__consumer_offsets", 1));
        brokers().forEach(id -> builder.broker(TestImages.brokerIn(racks.apply(id), id, fenced.contains(id))));
        if (shareStateBroker != null) {
            Uuid id = new Uuid(8, 8);
            String name = "__share_group_state";
            builder.topic(new TopicView(name, id, List.of(partition(name, id, 0, List.of(shareStateBroker)))));
        }
        cordoned.forEach(builder::cordon);
        ClusterImage image = builder.build();
        var voters = Stream.of(101, 102, 103)
                .map(id -> new QuorumState.Voter(id, !silentVoters.contains(id)))
                .toList();
        return new Inquiry(
                new BrokerStatus(101, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
                (broker, request) -> CompletableFuture.completedFuture(answer(image, broker, request)),
                () -> image,
                new TopicSettings(setting -> 2),
                () -> CompletableFuture.completedFuture(new QuorumState(hasQuorum() ? 101 : QuorumState.NONE, voters)),
                () -> 5,
                Runnable::run,
                listener -> false);
    }

    private TopicView topic(String name, int partitions) {
        Uuid id = new Uuid(7, name.hashCode());
        return new TopicView(
                name,
                id,
                IntStream.range(0, partitions)
                        .mapToObj(index -> partition(name, id, index))
                        .toList());
    }

    private PartitionView partition(String topic, Uuid id, int index) {
        List<Integer> assigned = IntStream.range(index, index + replicas.applyAsInt(index))
                .mapToObj(each -> each % size + 1)
                .toList();
        return partition(topic, id, index, assigned);
    }

    private PartitionView partition(String topic, Uuid id, int index, List<Integer> assigned) {
        List<Integer> isr = assigned.stream()
                .filter(each -> !fenced.contains(each) && !lagging.contains(each))
                .toList();
        return new PartitionView(
                topic,
                id,
                index,
                isr.isEmpty() ? PartitionView.NO_LEADER : isr.get(0),
                5,
                1,
                assigned,
                isr,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Collections.nCopies(assigned.size(), Uuid.ZERO_UUID),
                false);
    }

    private @Nullable InspectionResponse answer(ClusterImage image, BrokerView broker, InspectionRequest request) {
        int id = broker.id();
        if (silent.contains(id)) {
            return null;
        }
        List<ReplicaAnswer> states = request.replicas().stream()
                .map(name -> leader(Objects.requireNonNull(image.partition(name.topic(), name.partition()))))
                .toList();
        boolean wantsTroubles = request.node() != null && request.node().troubles();
        List<ReplicaAnswer> troubled = Objects.requireNonNull(image.topic("orders")).partitions().stream()
                .filter(each -> wantsTroubles && each.leader() == id)
                .limit(InspectionRequest.MOST_REPLICAS)
                .map(this::leader)
                .toList();
        List<Integer> missed = unreachable.stream().sorted().toList();
        var health = new NodeHealth("WELL", false, hasQuorum() && !broker.fenced(), missed, missed, List.of());
        var node = new NodeFacts(
                List.of(),
                0,
                troubled,
                List.of(),
                troubled.size() == InspectionRequest.MOST_REPLICAS,
                List.of(),
                health,
                refused.apply(id),
                conditions.apply(id));
        GroupQuery query = request.groupFacts();
        List<GroupDetails> own = groups.stream()
                .filter(each -> id == 1
                        && query != null
                        && (query.group() == null
                                || query.group().equals(each.group().id())))
                .toList();
        var facts = new GroupFacts(true, false, own, List.of(), List.of(), List.of(), List.of(), List.of());
        return new InspectionResponse(
                states, List.of(), null, List.of(), List.of(), List.of(), List.of(), facts, List.of(), List.of(), node);
    }

    private ReplicaAnswer leader(PartitionView partition) {
        List<FollowerView> followers = partition.replicas().stream()
                .filter(id -> id != partition.leader())
                .map(id -> {
                    if (behind.contains(id)) {
                        return new FollowerView(id, 0, laggingOffset, 6_000, 0);
                    }
                    boolean isGone = unreachable.contains(id) || fenced.contains(id);
                    long waitedMs = isGone ? 9_000 : 0;
                    return new FollowerView(
                            id, 0, isGone || lagging.contains(id) ? laggingOffset : RECORDS, waitedMs, waitedMs);
                })
                .toList();
        var leader = new LeaderState(
                0,
                partition.inSyncReplicas(),
                Math.min(2, partition.replicas().size()),
                followers,
                true,
                0,
                false,
                null,
                null,
                List.of());
        return new ReplicaAnswer(
                new ReplicaState(
                        partition.topic(),
                        partition.index(),
                        partition.leader(),
                        5,
                        0,
                        RECORDS,
                        RECORDS,
                        RECORDS,
                        -1,
                        new ReplicaState.LogSize(100, 0, 1, 0),
                        leader),
                null);
    }
}
