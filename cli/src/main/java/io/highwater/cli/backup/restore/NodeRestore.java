package io.highwater.cli.backup.restore;

import io.highwater.broker.backup.store.BackupCheck;
import io.highwater.broker.backup.store.BackupStore;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.ObjectNames;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.controlplane.format.RestoredNode;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.DiskSpace;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.segment.OpenSegments;
import io.highwater.text.Phrases;
import io.highwater.tiering.store.UnreadableObjectException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Restores one node. Its directories are marked as unfinished until all is on the disk, and then look as after a clean
 * stop. For one thread, which starts more.
 */
public final class NodeRestore {
    /** Small logs are written so many at once, because they mostly wait for syncs, which the disk can then share. */
    public static final int MAX_THREADS = 64;

    /** Each thread needs a buffer for the largest piece. */
    private static final int MAX_BUFFER_BYTES = 8 * BackupStore.OBJECT_BYTES;

    private final BackupStore store;
    private final Map<TopicPartition, List<LostRange>> lost;
    private final Manifest manifest;
    private final RestoredCluster cluster;
    private final BrokerConfig config;
    private final NodeSettings node;
    private final List<Replica> replicas = new ArrayList<>();
    private final OpenSegments openSegments = new OpenSegments(4 * MAX_THREADS);
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

    private record Replica(
            TopicPartition name, Uuid topicId, LogSettings settings, int leaderEpoch, LogIndex.Log stored) {}

    /**
     * Reads the indexes, and changes nothing.
     *
     * @param skipped what is known to be lost; any other corruption fails the restore
     */
    public NodeRestore(
            BackupStore store,
            Manifest manifest,
            RestoredCluster cluster,
            BrokerConfig config,
            NodeSettings node,
            BackupCheck.Result skipped)
            throws IOException {
        this.store = store;
        this.lost = skipped.lost().stream()
                .collect(Collectors.groupingBy(range -> new TopicPartition(range.topic(), range.partition())));
        this.manifest = manifest;
        this.cluster = cluster;
        this.config = config;
        this.node = node;
        if (node.isBroker()) {
            findReplicas(skipped);
        }
    }

    /** How many this node gets. */
    public int replicaCount() {
        return replicas.size();
    }

    /** The size of their batches. */
    public long sizeBytes() {
        return replicas.stream()
                .mapToLong(replica -> replica.stored.sizeBytes())
                .sum();
    }

    /** Checks that the directories are empty, or hold an unfinished restore, have room, and that all objects are there. */
    public void check(@Nullable InitialVoters voters) throws IOException {
        checkDirectories();
        RestoredNode.checkVoters(node, voters);
        checkRoom();
        ObjectNames present = store.objects(manifest.parsedId().tag(), id -> true);
        for (Replica replica : replicas) {
            for (LogIndex.Piece piece : replica.stored.pieces()) {
                try {
                    if (!isLost(replica, piece)) {
                        store.checkReadable(piece.bytes(), present);
                    }
                } catch (UnreadableObjectException e) {
                    throw new IOException(e.getMessage() + "; it has records of " + replica.name, e);
                }
            }
        }
    }

    /**
     * Formats the directories, and writes the metadata and the logs.
     *
     * @param progress gets the bytes that are written, about once a second
     */
    public void run(@Nullable InitialVoters voters, LongConsumer progress)
            throws IOException, DirectoryRefusedException, InterruptedException {
        List<LogDirectory> locked = LogDirectory.openAll(List.copyOf(node.allDirectories()), node.nodeId(), null);
        try {
            checkDirectories();
            for (LogDirectory directory : locked) {
                DurableFiles.syncName(Files.createDirectories(directory.path().resolve(RestoredNode.UNFINISHED)));
                for (Path left : RestoredNode.writtenTo(directory.path())) {
                    FileTree.delete(left);
                }
            }
            try (InputStream records = store.readCompressed(manifest.metadata())) {
                RestoredNode.format(node, voters, cluster, records);
            }
            if (node.isBroker()) {
                writeLogs(
                        locked.stream()
                                .filter(directory -> node.logDirectories().contains(directory.path()))
                                .toList(),
                        progress);
            }
            for (LogDirectory directory : locked) {
                Files.delete(directory.path().resolve(RestoredNode.UNFINISHED));
                DurableFiles.syncDirectory(directory.path());
            }
        } finally {
            for (LogDirectory directory : locked) {
                directory.close();
            }
        }
    }

    private void checkDirectories() throws IOException {
        for (Path directory : node.allDirectories()) {
            if (RestoredNode.isUsed(directory) && !RestoredNode.isUnfinished(directory, node)) {
                throw new IOException(directory + " is formatted or holds data. A restore needs empty directories, and"
                        + " deletes nothing: move its content elsewhere, or name other log.dirs");
            }
            Path trace = NodeTraces.find(directory, manifest.clusterId());
            if (trace != null && RestoredNode.isUsed(directory)) {
                throw new IOException(directory + " counts as an unfinished restore, but " + trace
                        + " shows that a node has run on these files, so they are not deleted. Move them elsewhere;"
                        + " or, if they are a node's whole data, remove each folder " + RestoredNode.UNFINISHED
                        + " and start it");
            }
        }
    }

    /** What an unfinished restore has left makes more room, so then {@link #place} finds out. */
    private void checkRoom() throws IOException {
        long room = 0;
        for (Path directory : node.logDirectories()) {
            Path existing = directory;
            while (Files.notExists(existing) && existing.getParent() != null) {
                existing = existing.getParent();
            }
            room += RestoredNode.isUsed(directory)
                    ? sizeBytes()
                    : DiskSpace.of(existing).usableBytes();
        }
        if (room < sizeBytes()) {
            throw noRoom();
        }
    }

    private IOException noRoom() {
        return new IOException("the log directories have no room for " + Phrases.size(sizeBytes())
                + "; restore on more brokers, or fewer topics");
    }

    /** A partition that no index has begins empty: it is for transactions, was created during the cut, or is lost. */
    private void findReplicas(BackupCheck.Result skipped) throws IOException {
        Map<String, RestoredCluster.Topic> topics = new HashMap<>();
        cluster.topics().forEach(topic -> topics.put(topic.id().toString(), topic));
        Map<Map<String, String>, LogSettings> parsed = new HashMap<>();
        for (Extent index : manifest.indexes()) {
            if (skipped.lostIndexes().contains(index.object())) {
                continue;
            }
            store.readIndex(index, log -> {
                RestoredCluster.Topic topic = topics.get(log.topicId());
                RestoredCluster.Partition partition =
                        topic == null ? null : topic.partitions().get(log.partition());
                if (topic != null && partition != null && partition.replicas().contains(node.nodeId())) {
                    LogSettings settings = parsed.computeIfAbsent(
                            topic.settings(), own -> LogSettings.of(TopicDefinition.SETTINGS, config.topicConfig(own)));
                    TopicPartition name = new TopicPartition(topic.name(), log.partition());
                    replicas.add(new Replica(name, topic.id(), settings, partition.leaderEpoch(), log));
                }
            });
        }
        replicas.sort(Comparator.comparingLong(replica -> -replica.stored.sizeBytes()));
    }

    private void writeLogs(List<LogDirectory> directories, LongConsumer progress)
            throws IOException, InterruptedException {
        Map<LogDirectory, List<Replica>> placed = place(directories);
        Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
        int bufferBytes = largestPiece();
        int threads = Math.min(MAX_THREADS, MAX_BUFFER_BYTES / Math.max(1, bufferBytes));
        ThreadLocal<ByteBuffer> buffers = ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(bufferBytes));
        ExecutorService pool = new ThreadPool("highwater-restore", threads, ThreadPool.LIMITED_BY_CALLER);
        placed.forEach((directory, its) -> its.forEach(replica -> pool.execute(() -> {
            try {
                if (failure.get() == null) {
                    ends.put(replica.name, write(directory, replica, buffers));
                }
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                String reason = e instanceof IOException ? e.getMessage() : e.toString();
                failure.compareAndSet(null, new IOException("cannot restore " + replica.name + ": " + reason, e));
            }
        })));
        pool.shutdown();
        while (!pool.awaitTermination(1, TimeUnit.SECONDS)) {
            progress.accept(writtenBytes.get());
        }
        if (ends.size() < replicas.size()) {
            throw Objects.requireNonNullElseGet(failure.get(), () -> new IOException("a log was not written"));
        }
        for (Map.Entry<LogDirectory, List<Replica>> each : placed.entrySet()) {
            checkpoint(each.getKey(), each.getValue(), ends);
        }
    }

    /** The largest first, each into the directory that then has the most room, or for empty ones the fewest logs. */
    private Map<LogDirectory, List<Replica>> place(List<LogDirectory> directories) throws IOException {
        Map<LogDirectory, List<Replica>> placed = new LinkedHashMap<>();
        Map<LogDirectory, Long> room = new HashMap<>();
        for (LogDirectory directory : directories) {
            placed.put(directory, new ArrayList<>());
            room.put(directory, directory.usableBytes());
        }
        for (Replica replica : replicas) {
            long bytes = replica.stored.sizeBytes();
            LogDirectory chosen = Collections.max(
                    directories,
                    Comparator.comparingLong(directory -> bytes > 0
                            ? room.getOrDefault(directory, 0L)
                            : -placed.getOrDefault(directory, List.of()).size()));
            if (room.merge(chosen, -bytes, Long::sum) < 0) {
                throw noRoom();
            }
            Objects.requireNonNull(placed.get(chosen)).add(replica);
        }
        return placed;
    }

    private int largestPiece() {
        return replicas.stream()
                .flatMap(replica -> replica.stored.pieces().stream())
                .mapToInt(piece -> Math.min(piece.bytes().size(), BackupStore.OBJECT_BYTES))
                .max()
                .orElse(0);
    }

    /** Returns the end offset. */
    private long write(LogDirectory directory, Replica replica, ThreadLocal<ByteBuffer> buffers) throws IOException {
        directory.requireOwnName(replica.name);
        Path path = directory.createPartitionDirectory(replica.name, replica.topicId);
        RestoredLog log = new RestoredLog(path, replica.name, replica.settings, replica.stored, openSegments);
        try {
            for (LogIndex.Piece piece : replica.stored.pieces()) {
                if (failure.get() != null) {
                    throw new IOException("another log has failed");
                }
                List<LostRange> itsLost = lost.get(replica.name);
                if (itsLost == null) {
                    log.append(store.read(piece.bytes(), buffers.get()));
                } else if (isLost(replica, piece)) {
                    log.skipTo(piece.to());
                } else {
                    log.append(store.read(piece.bytes(), buffers.get()), itsLost);
                }
                writtenBytes.addAndGet(piece.bytes().size());
            }
            return log.finish(replica.leaderEpoch - 1, manifest.timeMs());
        } finally {
            log.abandon();
        }
    }

    private boolean isLost(Replica replica, LogIndex.Piece piece) {
        return lost.getOrDefault(replica.name, List.of()).stream().anyMatch(range -> range.covers(piece));
    }

    private static void checkpoint(LogDirectory directory, List<Replica> its, Map<TopicPartition, Long> allEnds)
            throws IOException {
        Map<TopicPartition, Long> starts = new HashMap<>();
        its.forEach(replica -> starts.put(replica.name, replica.stored.startOffset()));
        Map<TopicPartition, Long> ends = new HashMap<>(allEnds);
        ends.keySet().retainAll(starts.keySet());
        directory.logStartOffsets().write(starts);
        directory.highWatermarks().write(ends);
        directory.recoveryPoints().write(ends);
        directory.markCleanShutdown(RestoredCluster.BROKER_EPOCH);
    }
}
