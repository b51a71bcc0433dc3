package io.highwater.broker.cluster.balance;

import io.highwater.broker.cluster.balance.plan.BalanceSettings;
import io.highwater.broker.cluster.balance.plan.BrokerFacts;
import io.highwater.broker.cluster.balance.plan.BrokerFacts.Health;
import io.highwater.broker.cluster.balance.plan.BrokerUptimes;
import io.highwater.broker.cluster.balance.plan.ClusterState;
import io.highwater.broker.cluster.balance.plan.PartitionFacts;
import io.highwater.broker.cluster.balance.plan.StopCheck;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.DirectoryDevice;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.inspection.NewReplicasField;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Collects the facts for a plan: the metadata, and each broker's log directories. Waits for the brokers. Any thread. */
final class ClusterReader {
    /** A broker that needs longer gets no replicas for now. */
    private static final long ANSWER_MS = 5_000;

    /** If a broker does not name its devices, free space that differs by less is taken for that of one disk. */
    private static final long SAME_DISK_BYTES = 256L << 20;

    private final Supplier<ClusterImage> image;
    private final LiveConfig config;
    private final PeerRequests surveys;
    private final PeerRequests pings;
    private final IntPredicate flaps;
    private final BrokerUptimes uptimes;
    private final OfflineReplicas offline = new OfflineReplicas();
    private final Clock clock;

    /** @param pings do not wait behind the long responses of {@code surveys} */
    ClusterReader(
            Supplier<ClusterImage> image,
            LiveConfig config,
            PeerRequests surveys,
            PeerRequests pings,
            IntPredicate flaps,
            Clock clock) {
        this.flaps = flaps;
        this.image = image;
        this.config = config;
        this.surveys = surveys;
        this.pings = pings;
        this.clock = clock;
        this.uptimes = new BrokerUptimes(clock.monotonicMs());
    }

    /** Notes which brokers are up. One that flaps has been down all the time. To be called at each change. */
    void onBrokers(ClusterImage now) {
        long nowMs = clock.monotonicMs();
        uptimes.onBrokers(
                now.brokers().stream()
                        .filter(broker -> broker.active() && !flaps.test(broker.id()))
                        .collect(Collectors.toMap(BrokerView::id, BrokerView::brokerEpoch)),
                nowMs);
        now.brokers().forEach(broker -> uptimes.downMs(broker.id(), nowMs));
    }

    BalanceSettings settings() {
        BrokerConfig now = config.current();
        Map<String, String> leaderRacks = new HashMap<>();
        for (String entry : now.getList("highwater.balance.leader.racks")) {
            int colon = entry.indexOf(':');
            leaderRacks.put(entry.substring(0, colon), entry.substring(colon + 1));
        }
        return new BalanceSettings(
                now.getBoolean("highwater.balance.auto.enable"),
                now.getLong("highwater.balance.dead.after.ms"),
                now.getLong("highwater.balance.bytes.per.second"),
                now.getInt("highwater.balance.max.moves"),
                leaderRacks);
    }

    /** The metadata are read last, so that a plan is for the replicas as they are now. */
    ClusterState read() throws InterruptedException {
        Map<Integer, DescribeLogDirsResponseData> directories =
                ask(surveys, id -> new DescribeLogDirsRequestData().setTopics(null));
        Map<TopicPartition, Map<Integer, Long>> sizes = new HashMap<>();
        directories.forEach((id, response) -> addSizes(id, response, sizes));
        ClusterImage now = image.get();
        onBrokers(now); // the end of flapping is no change of the metadata
        IntPredicate waitsForCopies = id -> id != PartitionView.NO_LEADER
                && !(directories.containsKey(id) && NewReplicasField.isIn(directories.get(id)));
        List<PartitionFacts> partitions = partitions(now, sizes, waitsForCopies);
        long nowMs = clock.monotonicMs();
        SortedMap<Integer, BrokerFacts> brokers = new TreeMap<>();
        now.brokers()
                .forEach(broker -> brokers.put(broker.id(), facts(broker, now, directories.get(broker.id()), nowMs)));
        for (PartitionFacts partition : partitions) {
            for (int id : partition.replicas()) {
                brokers.computeIfAbsent(
                        id, key -> new BrokerFacts(id, null, Health.DOWN, uptimes.downMs(id, nowMs), true, 0, 0));
            }
        }
        IntPredicate isSound = id -> isSound(directories.get(id));
        return new ClusterState(brokers, partitions, uptimes.steadyMs(nowMs), offline.in(now, isSound, nowMs));
    }

    /** A broker with a failed log directory says that it is well, since it serves the others. */
    static boolean isSound(@Nullable DescribeLogDirsResponseData response) {
        return response != null
                && said(response).trouble() == null
                && response.results().stream().noneMatch(each -> each.errorCode() == Errors.KAFKA_STORAGE_ERROR.code());
    }

    /** What the brokers that can lead say of themselves now. Those that do not answer are missing. */
    Map<Integer, StopCheck.Said> health() throws InterruptedException {
        Map<Integer, StopCheck.Said> said = new HashMap<>();
        ask(pings, id -> new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection()))
                .forEach((id, response) -> said.put(id, said(response)));
        String refusal = StopCheck.refusesLoginOf(config.current().nodeId());
        pings.refusingBrokers().forEach(id -> said.putIfAbsent(id, new StopCheck.Said(refusal, Set.of())));
        return said;
    }

    /**
     * Asks the leaders of at most {@link LeaderChangeField#MAX_PARTITIONS} partitions to prepare for a change of leader.
     * Returns those that are ready, for some seconds. A Kafka or an older release cannot prepare, and counts as ready.
     */
    List<PartitionFacts> prepareLeaderChange(List<PartitionFacts> partitions) throws InterruptedException {
        Map<Integer, DescribeLogDirsRequestData> requests = new HashMap<>();
        partitions.stream()
                .collect(Collectors.groupingBy(
                        PartitionFacts::leader, Collectors.mapping(ClusterReader::nameOf, Collectors.toList())))
                .forEach((leader, names) -> {
                    var request = new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection());
                    request.unknownTaggedFields().add(new LeaderChangeField(0, names).write());
                    requests.put(leader, request);
                });
        for (int question = 1; ; question++) {
            Map<Integer, DescribeLogDirsResponseData> responses = ask(surveys, requests::get);
            Set<TopicPartition> ready = new HashSet<>();
            responses.forEach((leader, response) -> {
                LeaderChangeField answer = LeaderChangeField.read(response.unknownTaggedFields());
                if (answer != null) {
                    ready.addAll(answer.partitions());
                } else if (response.errorCode() == Errors.NONE.code()) {
                    partitions.stream()
                            .filter(each -> each.leader() == leader)
                            .forEach(each -> ready.add(nameOf(each)));
                }
            });
            Predicate<PartitionFacts> isReady =
                    each -> each.leader() == PartitionView.NO_LEADER || ready.contains(nameOf(each));
            if (question == LeaderChangeField.MAX_QUESTIONS
                    || partitions.stream().allMatch(isReady.or(each -> !responses.containsKey(each.leader())))) {
                return partitions.stream().filter(isReady).toList();
            }
        }
    }

    private static TopicPartition nameOf(PartitionFacts partition) {
        return new TopicPartition(partition.topic(), partition.index());
    }

    static StopCheck.Said said(DescribeLogDirsResponseData response) {
        if (response.errorCode() != Errors.NONE.code()) {
            return new StopCheck.Said("it refuses the question with " + Errors.forCode(response.errorCode()), Set.of());
        }
        HealthAnswer answer = HealthAnswer.of(response);
        return new StopCheck.Said(
                answer.isWell() ? null : answer.condition().clause(), answer.unreachable(), answer.refusing());
    }

    /** All partitions, by topic and index, as far as the metadata tell. */
    List<PartitionFacts> partitions(ClusterImage now) {
        return partitions(now, Map.of(), leader -> false);
    }

    private List<PartitionFacts> partitions(
            ClusterImage now, Map<TopicPartition, Map<Integer, Long>> sizes, IntPredicate waitsForCopies) {
        TopicSettings topics = new TopicSettings(name -> config.current().value(name));
        List<TopicView> all = new ArrayList<>();
        now.topics().forEach(all::add);
        all.sort(Comparator.comparing(TopicView::name));
        List<PartitionFacts> partitions = new ArrayList<>();
        for (TopicView topic : all) {
            int minInSync = topics.minInsyncReplicas(now, topic.name());
            for (PartitionView partition : topic.partitions()) {
                partitions.add(facts(
                        partition,
                        minInSync,
                        waitsForCopies.test(partition.leader()),
                        sizes.getOrDefault(partition.topicPartition(), Map.of())));
            }
        }
        return partitions;
    }

    /** Those of one topic, without their sizes. */
    List<PartitionFacts> partitions(ClusterImage now, TopicView topic) {
        int minInSync = new TopicSettings(name -> config.current().value(name)).minInsyncReplicas(now, topic.name());
        List<PartitionFacts> partitions = new ArrayList<>();
        topic.partitions().forEach(partition -> partitions.add(facts(partition, minInSync, false, Map.of())));
        return partitions;
    }

    private static PartitionFacts facts(
            PartitionView partition, int minInSync, boolean leaderWaitsForCopies, Map<Integer, Long> sizes) {
        Long ofLeader = sizes.get(partition.leader());
        Map<Integer, Long> copied = partition.addingReplicas().isEmpty() ? Map.of() : new HashMap<>(sizes);
        if (!copied.isEmpty()) {
            copied.keySet().retainAll(partition.addingReplicas());
        }
        return new PartitionFacts(
                partition.topic(),
                partition.index(),
                partition.replicas(),
                partition.addingReplicas(),
                partition.removingReplicas(),
                partition.inSyncReplicas(),
                partition.leader(),
                minInSync,
                leaderWaitsForCopies,
                ofLeader != null
                        ? ofLeader
                        : sizes.values().stream().max(Long::compare).orElse(0L),
                copied);
    }

    BrokerFacts facts(BrokerView broker, ClusterImage now, @Nullable DescribeLogDirsResponseData response, long nowMs) {
        int id = broker.id();
        long downMs = uptimes.downMs(id, nowMs);
        BalanceSettings settings = settings();
        if (!broker.active() || (settings.automatic() && flaps.test(id) && downMs >= settings.deadAfterMs())) {
            return new BrokerFacts(id, broker.rack(), Health.DOWN, downMs, now.isCordoned(id), 0, 0);
        }
        if (response == null || response.errorCode() != Errors.NONE.code()) {
            return new BrokerFacts(id, broker.rack(), Health.SILENT, 0, now.isCordoned(id), 0, 0);
        }
        int maxPercent = config.current().getInt("highwater.balance.disk.max.percent");
        return described(id, broker.rack(), now.isCordoned(id), response, maxPercent);
    }

    /** A full broker counts as up, because to balance the cluster is the remedy. */
    static BrokerFacts described(
            int id, @Nullable String rack, boolean cordoned, DescribeLogDirsResponseData response, int maxPercent) {
        return switch (HealthAnswer.of(response).condition()) {
            case WELL -> up(id, rack, cordoned, response.results(), maxPercent);
            case DISK_FULL -> new BrokerFacts(id, rack, Health.UP, 0, cordoned, -1, -1);
            default -> new BrokerFacts(id, rack, Health.UNWELL, 0, cordoned, 0, 0);
        };
    }

    /** A broker that has described these log directories. */
    static BrokerFacts up(
            int id, @Nullable String rack, boolean cordoned, List<DescribeLogDirsResult> directories, int maxPercent) {
        List<DescribeLogDirsResult> disks = new ArrayList<>();
        for (DescribeLogDirsResult directory : directories) {
            if (directory.errorCode() == Errors.NONE.code()
                    && !directory.isCordoned()
                    && disks.stream().noneMatch(other -> isSameDisk(directory, other))) {
                disks.add(directory);
            }
        }
        long leastRoom = disks.stream()
                .mapToLong(disk -> disk.usableBytes() - disk.totalBytes() / 100 * (100 - maxPercent))
                .min()
                .orElse(0);
        // The broker spreads new replicas over its directories by their number, so the fullest one is the limit.
        return new BrokerFacts(
                id, rack, Health.UP, 0, disks.isEmpty() || cordoned, leastRoom * disks.size(), leastRoom);
    }

    private static boolean isSameDisk(DescribeLogDirsResult one, DescribeLogDirsResult other) {
        Long device = DirectoryDevice.of(one);
        if (device != null && DirectoryDevice.of(other) != null) {
            return device.equals(DirectoryDevice.of(other));
        }
        return one.totalBytes() == other.totalBytes()
                && Math.abs(one.usableBytes() - other.usableBytes()) < SAME_DISK_BYTES;
    }

    private static void addSizes(
            int broker, DescribeLogDirsResponseData response, Map<TopicPartition, Map<Integer, Long>> sizes) {
        for (DescribeLogDirsResult directory : response.results()) {
            directory
                    .topics()
                    .forEach(topic -> topic.partitions().stream()
                            .filter(log -> !log.isFutureKey())
                            .forEach(log -> sizes.computeIfAbsent(
                                            new TopicPartition(topic.name(), log.partitionIndex()),
                                            key -> new TreeMap<>())
                                    .put(broker, log.partitionSize())));
        }
    }

    /** The responses of the brokers that can lead. One that is missing shows in the status as a silent broker. */
    private Map<Integer, DescribeLogDirsResponseData> ask(
            PeerRequests peers, IntFunction<@Nullable DescribeLogDirsRequestData> requests)
            throws InterruptedException {
        Map<Integer, Future<DescribeLogDirsResponseData>> asked = new HashMap<>();
        for (BrokerView broker : image.get().brokers()) {
            DescribeLogDirsRequestData request = requests.apply(broker.id());
            if (broker.active() && request != null) {
                asked.put(
                        broker.id(),
                        peers.send(broker.id(), PeerRequest.of(request, DescribeLogDirsResponseData.class))
                                .toCompletionStage()
                                .toCompletableFuture());
            }
        }
        long endMs = clock.monotonicMs() + ANSWER_MS;
        Map<Integer, DescribeLogDirsResponseData> responses = new HashMap<>();
        for (var each : asked.entrySet()) {
            try {
                var response = each.getValue().get(endMs - clock.monotonicMs(), TimeUnit.MILLISECONDS);
                responses.put(each.getKey(), response);
            } catch (ExecutionException | TimeoutException e) {
                Balancer.LOG.debug("broker {} has not described its log directories: {}", each.getKey(), e.toString());
            }
        }
        return responses;
    }
}
