package io.highwater.broker.observe.status;

import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.inspection.Conditions;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.LeaderState;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.NodeQuery;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.RemoteState;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.inspection.journal.PartitionReaders;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.inspection.journal.RefusalCounts;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.DirectoryView;
import io.highwater.broker.replicas.Partitions;
import io.highwater.replication.FollowerView;
import io.highwater.storage.dir.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers a {@link NodeQuery}. Any thread; the lock of each replica is held for one look. */
public final class NodeFactSource {
    /** A write that has waited for so long is trouble. */
    public static final long SLOW_WRITE_MS = 1_000;

    /** So is a follower in the ISR that has not fetched for so long. */
    public static final long SILENT_FOLLOWER_MS = 5_000;

    /** Other open transactions are reported only while there is room. */
    private static final long IDLE_TRANSACTION_MS = 30_000;

    private static final int MAX_TOPICS = 20_000;
    private static final Duration SPACE_HOLDS = Duration.ofSeconds(2);
    private static final DiskSpace UNKNOWN = new DiskSpace(-1, -1);

    private final Partitions partitions;
    private final ReaderWatch readers;
    private final Conditions conditions;
    private final RefusalCounts refusedClients;
    private final Supplier<NodeHealth> health;

    /** A worker reads each disk's space, one read at a time, because that can hang. */
    private final AsyncLoadingCache<Path, DiskSpace> spaces;

    /** Reads nothing yet. */
    public NodeFactSource(
            Partitions partitions,
            ReaderWatch readers,
            Conditions conditions,
            RefusalCounts refusedClients,
            Supplier<NodeHealth> health,
            Executor diskWorkers) {
        this.spaces = Caffeine.newBuilder()
                .executor(diskWorkers)
                .refreshAfterWrite(SPACE_HOLDS)
                .buildAsync(NodeFactSource::spaceOf);
        this.partitions = partitions;
        this.readers = readers;
        this.conditions = conditions;
        this.refusedClients = refusedClients;
        this.health = health;
    }

    /** @param inspection the state of one replica */
    NodeFacts answer(NodeQuery query, Function<Partition, ReplicaAnswer> inspection) {
        List<ReplicaAnswer> troubled = !query.troubles()
                ? List.of()
                : partitions.hosted().stream()
                        .filter(partition ->
                                !partition.isGone() && partition.role().leading())
                        .map(inspection)
                        .filter(each -> isInTrouble(each) || idleMsOfTransaction(each) >= 0)
                        .sorted(Comparator.comparing(each -> !isInTrouble(each)))
                        .limit(InspectionRequest.MOST_REPLICAS)
                        .toList();
        List<NodeFacts.TopicUsage> topics = query.usage() ? usage() : List.of();
        return new NodeFacts(
                partitions.directories().stream().map(this::directory).toList(),
                partitions.offlineCount(),
                troubled,
                topics,
                (troubled.size() == InspectionRequest.MOST_REPLICAS && isInTrouble(troubled.getLast()))
                        || topics.size() == MAX_TOPICS,
                readers(query.readers()),
                health.get(),
                query.refusedClients()
                        ? new NodeFacts.RefusedClients(
                                refusedClients.recent(),
                                refusedClients.causes().recent(),
                                refusedClients.deadLetters().losses(),
                                refusedClients.deadLetters().waits())
                        : null,
                conditions.current());
    }

    /** Replicas that are only out of sync are left out, because the metadata show them. */
    private static boolean isInTrouble(ReplicaAnswer answer) {
        ReplicaState state = answer.state();
        LeaderState leader = state == null ? null : state.asLeader();
        if (state == null || leader == null) {
            return false;
        }
        RemoteState remote = state.remote();
        return answer.diskFull()
                || state.isUnderMinIsr()
                || !state.damaged().isEmpty()
                || (remote != null && remote.problem() != null)
                || idleMsOfTransaction(answer) >= IDLE_TRANSACTION_MS
                || leader.waiting().stream().anyMatch(write -> write.ageMs() >= SLOW_WRITE_MS)
                || leader.followers().stream()
                        .anyMatch(follower ->
                                isLate(follower) && leader.inSyncReplicas().contains(follower.replicaId()));
    }

    /** -1 if none is open. */
    private static long idleMsOfTransaction(ReplicaAnswer answer) {
        LeaderState leader = answer.state() == null ? null : answer.state().asLeader();
        return leader == null || leader.openTransaction() == null
                ? -1
                : Math.max(0, leader.openTransaction().idleMs());
    }

    /** It has not fetched, or fetches without getting on, as with a full disk. */
    public static boolean isLate(FollowerView follower) {
        return Math.max(follower.silentMs(), follower.lagMs()) >= SILENT_FOLLOWER_MS;
    }

    private NodeFacts.Directory directory(DirectoryView directory) {
        DiskSpace space = directory.online() ? spaces.get(directory.path()).getNow(UNKNOWN) : UNKNOWN;
        return new NodeFacts.Directory(
                directory.path().toString(),
                directory.online(),
                space.usableBytes(),
                space.totalBytes(),
                directory.fullOf());
    }

    private static DiskSpace spaceOf(Path directory) {
        try {
            return DiskSpace.of(directory);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    private List<NodeFacts.TopicUsage> usage() {
        Map<String, List<Partition>> byTopic = partitions.hosted().stream()
                .filter(partition -> !partition.isGone())
                .collect(Collectors.groupingBy(
                        partition -> partition.topicPartition().topic(), TreeMap::new, Collectors.toList()));
        return byTopic.entrySet().stream()
                .limit(MAX_TOPICS)
                .map(topic -> usage(topic.getKey(), topic.getValue()))
                .toList();
    }

    private static NodeFacts.TopicUsage usage(String topic, List<Partition> replicas) {
        long bytes = 0;
        long leaderBytes = 0;
        long leaderRecords = 0;
        for (Partition replica : replicas) {
            long size = replica.log().sizeBytes();
            bytes += size;
            if (replica.role().leading()) {
                leaderBytes += size;
                leaderRecords += Math.max(0, replica.highWatermark() - replica.logStartOffset());
            }
        }
        return replicas.get(0).traffic().usage(topic, bytes, leaderBytes, leaderRecords);
    }

    private List<PartitionReaders> readers(List<PartitionName> names) {
        return names.stream()
                .limit(InspectionRequest.MOST_REPLICAS)
                .map(name -> partitions.lookup(name.topic(), name.partition()).partition())
                .filter(Objects::nonNull)
                .flatMap(partition -> readers.ask(partition.topicPartition()).stream())
                .toList();
    }
}
