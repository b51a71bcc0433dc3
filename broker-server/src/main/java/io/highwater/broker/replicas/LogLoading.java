package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.OpeningRules;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.PartitionDirectory;
import io.highwater.storage.dir.PartitionDirectory.Kind;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.dir.PartitionMetadata.Match;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the logs on disk when a broker starts, several of each directory in parallel. Logs the progress if it takes
 * long. Uses its own threads, and blocks until all logs are open. If it is cancelled or fails, it opens no further
 * log, and blocks until its threads have ended.
 */
final class LogLoading {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoading.class);
    private static final long LOG_EVERY_MS = 2_000;

    /** Files that an earlier process has marked for deletion have no readers, and the disk may be full. */
    private static final long AT_ONCE_MS = 0;

    private final ReplicaStore store;
    private final Recoveries recoveries;
    private final ReplicaDescriptions descriptions;
    private final int nodeId;
    private final ClusterImage image;
    private final Clock clock;
    private final LoadProgress progress;
    private final AtomicInteger kept = new AtomicInteger();
    private volatile long loggedAtMs;

    LogLoading(ReplicaServices shared, ReplicaStore store, ClusterImage image, LoadProgress progress) {
        this.progress = progress;
        this.store = store;
        this.recoveries = shared.recoveries();
        this.descriptions = shared.descriptions();
        this.nodeId = shared.partitions().nodeId();
        this.image = image;
        this.clock = shared.partitions().clock();
        this.loggedAtMs = clock.monotonicMs();
    }

    /** Opens all logs. One that cannot be opened stays closed: {@link ImageApplier} tries again, and reports it. */
    void load(List<DataDirectory> directories, int threadsPerDirectory) {
        long startMs = clock.monotonicMs();
        List<ExecutorService> pools = new ArrayList<>();
        List<CompletableFuture<@Nullable Partition>> pending = new ArrayList<>();
        try {
            Map<DataDirectory, List<PartitionDirectory>> all = find(directories);
            Set<TopicPartition> present = all.values().stream()
                    .flatMap(List::stream)
                    .filter(found -> found.kind() == Kind.LIVE || found.kind() == Kind.DELETED)
                    .map(PartitionDirectory::partition)
                    .collect(Collectors.toSet());
            for (var found : all.entrySet()) {
                Checkpoints checkpoints = found.getKey().checkpoints().read();
                findLost(found.getKey(), checkpoints, present);
                ExecutorService pool =
                        new ThreadPool("highwater-recovery", threadsPerDirectory, ThreadPool.LIMITED_BY_CALLER);
                pools.add(pool);
                begin(found.getKey(), found.getValue(), checkpoints, pool, pending);
            }
            int opened = 0;
            for (CompletableFuture<@Nullable Partition> one : pending) {
                opened += one.get() == null ? 0 : 1;
            }
            if (progress.isCancelled()) {
                LOG.info("The broker stops after it has opened {} of {} logs", opened, pending.size());
                return;
            }
            directories.forEach(directory -> directory.checkpoints().onAllLoaded());
            if (opened > 0) {
                LOG.info("Opened {} logs in {} ms", opened, clock.monotonicMs() - startMs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while opening logs", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("a log could not be opened: " + e.getCause(), e.getCause());
        } finally {
            progress.cancel(); // for those that are left after a failure; an interrupt would close their files
            pools.forEach(ExecutorService::shutdown);
            pending.forEach(one -> one.exceptionally(failure -> null).join());
        }
    }

    private Map<DataDirectory, List<PartitionDirectory>> find(List<DataDirectory> directories) {
        Map<DataDirectory, List<PartitionDirectory>> found = new LinkedHashMap<>();
        for (DataDirectory directory : directories) {
            try {
                found.put(directory, directory.files().partitionDirectories());
            } catch (DirectoryRefusedException e) {
                throw new IllegalStateException(e.getMessage(), e);
            }
        }
        new DuplicateReplicas(nodeId, image).settle(found);
        new LeftoverDirectories(nodeId, image, found).settle();
        return found;
    }

    /** Finds the logs that had records here, and were not deleted. Strays and copies are no substitute. */
    private void findLost(DataDirectory directory, Checkpoints checkpoints, Set<TopicPartition> present) {
        Set<TopicPartition> absent = new HashSet<>(checkpoints.highWatermarks().keySet());
        absent.addAll(checkpoints.recoveryPoints().keySet());
        absent.removeAll(present);
        for (TopicPartition name : absent) {
            PartitionView view = assigned(name);
            ClosedLog known = checkpoints.of(name, directory.isClean());
            if (known.hadRecords()
                    && view != null
                    && (directory.id().equals(view.directoryOf(nodeId)) || view.isHandedOver(nodeId))) {
                directory.addClosedLog(
                        new TopicIdPartition(view.topicId(), name),
                        known.withLost(directory.files().pathOf(name)));
            }
        }
    }

    private void begin(
            DataDirectory directory,
            List<PartitionDirectory> found,
            Checkpoints checkpoints,
            ExecutorService pool,
            List<CompletableFuture<@Nullable Partition>> pending) {

        progress.onFound(
                (int) found.stream().filter(one -> one.kind() == Kind.LIVE).count());
        for (PartitionDirectory one : found) {
            switch (one.kind()) {
                case LIVE ->
                    pending.add(CompletableFuture.supplyAsync(
                            () -> loadUnlessCancelled(directory, one, checkpoints), pool));
                // LeftoverDirectories has looked into these, and into the future ones.
                case DELETED -> store.deleteLater(one.path(), AT_ONCE_MS);
                case STRAY -> LOG.info("{} is kept, but not used: it is not in the metadata", one.path());
                case FUTURE -> {
                    LOG.info("{} is the beginning of a move that was not finished; it is deleted", one.path());
                    store.deleteLater(one.path(), AT_ONCE_MS);
                }
            }
        }
    }

    private @Nullable Partition loadUnlessCancelled(
            DataDirectory directory, PartitionDirectory found, Checkpoints checkpoints) {
        if (progress.isCancelled()) {
            return null;
        }
        Partition partition = load(directory, found, checkpoints);
        progress.onDone(found.partition());
        logProgress(found.partition());
        return partition;
    }

    private @Nullable Partition load(DataDirectory directory, PartitionDirectory found, Checkpoints checkpoints) {
        try {
            PartitionView view = assigned(found.partition());
            if (view == null && !image.topics().iterator().hasNext()) {
                keep(directory, found, checkpoints);
                return null;
            }
            ClosedLog known = checkpoints.of(found.partition(), directory.isClean());
            Match match = view == null ? Match.OTHER : PartitionMetadata.match(found.path(), view.topicId());
            if (view == null || !isKept(match, view, known)) {
                setAside(directory, found, match);
                return null;
            }
            TopicIdPartition replica = new TopicIdPartition(view.topicId(), found.partition());
            if (match == Match.OTHER) {
                directory.addClosedLog(replica, known.withLost(found.path().resolve(PartitionMetadata.FILE_NAME)));
                return null;
            }
            if (OpeningRules.opening(descriptions.of(view), OpeningRules.Found.A_LOG) != OpeningRules.Opening.OPEN) {
                directory.addClosedLog(replica, known);
                return null;
            }
            Partition partition;
            try {
                partition = store.open(
                        directory,
                        replica,
                        known,
                        view.leaderEpoch(),
                        (name, segment, segments) -> onSegment(directory, name, segment, segments));
            } catch (RuntimeException e) {
                LOG.debug("{} was not opened", found.path(), e);
                return null;
            }
            if (!checkpoints.confirmEnd(found.partition(), partition.logEndOffset())) {
                recoveries.onUnknownAtStart(partition);
            }
            store.host(partition);

            return partition;
        } catch (IOException e) {
            LOG.warn("{} was not opened: {}", found.path(), e.toString());
            directory.checkDevice(e);
            keepClosed(directory, found, checkpoints);
            return null;
        }
    }

    /** Its topic id may be unreadable: an empty log must not take its place all the same. */
    private void keepClosed(DataDirectory directory, PartitionDirectory found, Checkpoints checkpoints) {
        TopicPartition name = found.partition();
        PartitionView view = assigned(name);
        if (view != null) {
            directory.addClosedLog(
                    new TopicIdPartition(view.topicId(), name), checkpoints.of(name, directory.isClean()));
        }
    }

    /**
     * If there are no topics at all, the metadata were probably lost. So the replica is kept: it can be used again when
     * the metadata are back.
     */
    private void keep(DataDirectory directory, PartitionDirectory found, Checkpoints checkpoints) throws IOException {
        Uuid topicId = PartitionMetadata.readTopicId(found.path());
        if (topicId != null) {
            directory.addClosedLog(
                    new TopicIdPartition(topicId, found.partition()),
                    checkpoints.of(found.partition(), directory.isClean()));
        }
        if (kept.getAndIncrement() == 0) {
            LOG.error(
                    "the cluster has no topics, but {} is here: it and all others are kept as they are. Has a controller lost"
                            + " its metadata log?",
                    found.path());
        }
    }

    /** Null if this broker should not have a replica of that name. */
    private @Nullable PartitionView assigned(TopicPartition name) {
        PartitionView view = image.partition(name.topic(), name.partition());
        return view != null && view.assignedTo(nodeId) ? view : null;
    }

    /**
     * Whether a directory stays in place, or an empty log replaces it. One with another id is of a deleted topic, unless the
     * controller counts on it after a clean stop. After a crash, the logs are compared before an empty one leads.
     */
    private boolean isKept(Match match, PartitionView view, ClosedLog known) {
        return switch (match) {
            case SAME, SIMILAR -> true;
            case UNREADABLE ->
                descriptions.of(view).isEligible() || !descriptions.of(view).hasSource();
            case MISSING -> known.hadRecords();
            case OTHER ->
                known.hadRecords() && known.clean() && descriptions.of(view).isEligible();
        };
    }

    private static void setAside(DataDirectory directory, PartitionDirectory found, Match match) throws IOException {
        directory.forgetHighWatermark(found.partition());
        Path strayed = directory.files().rename(found.path(), found.partition(), Kind.STRAY);
        if (match == Match.UNREADABLE) {
            Files.delete(strayed.resolve(PartitionMetadata.FILE_NAME)); // Kafka reads it in a stray too
        }
        LOG.warn(
                "{} {}; it is kept as {}",
                found.path(),
                match == Match.UNREADABLE
                        ? "has an unreadable topic id, and is copied anew"
                        : "is not this broker's any more",
                strayed.getFileName());
    }

    /** A recovery can end after each segment. Not in a clean directory, where the next start would not repeat it. */
    private void onSegment(DataDirectory directory, TopicPartition partition, int segment, int segments) {
        progress.onSegment(partition, segment, segments);
        logProgress(partition);
        if (progress.isCancelled() && !directory.isClean() && segment < segments) {
            throw new CancellationException("the broker stops");
        }
    }

    private void logProgress(TopicPartition last) {
        long nowMs = clock.monotonicMs();
        if (nowMs - loggedAtMs >= LOG_EVERY_MS) {
            loggedAtMs = nowMs;
            LOG.info("{}; now at {}", progress.describe(), last);
        }
    }
}
