package io.highwater.broker.replicas;

import io.highwater.broker.disk.DiskErrors;
import io.highwater.broker.disk.DiskFull;
import io.highwater.broker.partition.DirectoryTasks;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.ReplicaRecovery;
import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.PartitionDirectory.Kind;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.log.LogOpenOptions;
import io.highwater.storage.log.LogOpenOptions.RecoveryProgress;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, opens and removes the replicas of this broker. For the thread that applies images, except for {@link #open}
 * and {@link #deleteLater}.
 */
final class ReplicaStore {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaStore.class);

    /** A directory that waits for its deletion needs the heap of so many files. */
    private static final int FILES_OF_DIRECTORY = 2;

    private final PartitionMap map;
    private final AppliedImage applied;
    private final DataDirectories directories;
    private final ReplicaPlacement placement;
    private final CurrentSettings settings;
    private final PartitionServices services;
    private final ReplicaWork work;
    private final Recoveries recoveries;
    private final OpenSegments openSegments;
    private final UnplacedReplicas unplaced = new UnplacedReplicas();

    /** Removed replicas whose directories could not be renamed because the disk was full. */
    private final Set<TopicIdPartition> notRemoved = new LinkedHashSet<>();

    private volatile boolean isStarting = true;

    ReplicaStore(ReplicaServices shared) {
        this.map = shared.map();
        this.applied = shared.image();
        this.directories = shared.directories();
        this.placement = shared.placement();
        this.settings = shared.settings();
        this.services = shared.partitions();
        this.work = shared.work();
        this.recoveries = shared.recoveries();
        this.openSegments = shared.openSegments();
    }

    /** The first image is applied. Later replicas have lost nothing in a crash of the previous process. */
    void onStarted() {
        isStarting = false;
    }

    boolean isStarting() {
        return isStarting;
    }

    /** Replicas that are offline for a reason that may pass. */
    UnplacedReplicas unplaced() {
        return unplaced;
    }

    /**
     * Opens the log in a partition's directory. May take long. Any thread. The replica can be used after {@link #host}.
     *
     * @param known the offsets of the closed log; kept for the next attempt if this one fails
     * @param leaderEpoch see {@link LogOpenOptions#leaderEpoch}
     */
    Partition open(
            DataDirectory directory,
            TopicIdPartition replica,
            ClosedLog known,
            int leaderEpoch,
            RecoveryProgress progress)
            throws IOException {
        try {
            Partition opened = openLog(directory, replica, known, leaderEpoch, progress);
            directory.caughtUpTimes().restore(opened, isStarting && directory.isClean());
            boolean hasCrashed = !directory.isClean() || directory.inDoubt().contains(replica.topicPartition());
            recoveries.onOpened(
                    opened,
                    (isStarting && hasCrashed) || opened.log().endsEarly(),
                    IncompleteCopy.isMarked(opened.log().directory()));
            directory.partitions().add(opened);
            directory.removeClosedLog(replica);
            if (!directory.isOnline()) {
                opened.stop(Errors.KAFKA_STORAGE_ERROR); // it has failed meanwhile, without stopping this one
            }
            return opened;
        } catch (IOException | RuntimeException e) {
            directory.addClosedLog(replica, known);
            throw e;
        }
    }

    private Partition openLog(
            DataDirectory directory,
            TopicIdPartition replica,
            ClosedLog known,
            int leaderEpoch,
            RecoveryProgress progress)
            throws IOException {
        TopicPartition partition = replica.topicPartition();
        LogOpenOptions options = new LogOpenOptions(
                directory.files().pathOf(partition),
                partition,
                settings.of(partition.topic()),
                known.logStart(),
                known.recoveryPoint(),
                known.firstDirtyOffset(),
                known.highWatermark(),
                leaderEpoch,
                known.clean(),
                settings.producerExpirationMs(),
                openSegments,
                progress,
                LogOpenOptions.Aside.in(directory.aside(), replica));
        if (known.lost() != null && !known.lost().endsWith(PartitionMetadata.FILE_NAME)) { // that one is checked below
            throw new NoSuchFileException(
                    known.lost().toString(),
                    null,
                    "something else has removed it. Another replica takes over if it has the committed records. If none"
                            + " does, start the absent ones, or restore it and restart the broker;"
                            + " or accept the loss of records with unclean.leader.election.enable=true for this topic");
        }
        PartitionMetadata.confirm(options.directory(), replica.topicId());
        DirectoryTasks tasks = new DirectoryTasks(services.disk(), directory);
        long nowMs = services.clock().wallMs();
        PartitionLog log = known.wasOpen() && !known.clean()
                ? PartitionLog.openFailed(options, tasks, nowMs)
                : PartitionLog.open(options, tasks, nowMs);
        if (known.wasOpen()) { // a full disk may have kept the start from the file that has to confirm it
            log.raiseLogStartOffset(Math.min(known.logStart(), log.logEndOffset()));
        }
        return new Partition(replica.topicId(), log, known.highWatermark(), settings.lagLimits(), services, tasks);
    }

    /** Adds the partition to this broker's partitions, with the current settings. Any thread. */
    void host(Partition opened) {
        Partition other = map.putIfAbsent(opened);
        if (other != null) {
            unhost(opened);
            opened.maintenance().abandon();
            throw new IllegalStateException(opened.topicPartition() + " is in two log directories: "
                    + opened.log().directory() + " and " + other.log().directory() + "; move the wrong one elsewhere");
        }
        refresh(opened);
    }

    /** Sets the current settings of a partition; false if its log may not be open with them. Any thread. */
    boolean refresh(Partition partition) {
        partition.maintenance().expireProducersAfter(settings.producerExpirationMs());
        LogSettings usable = settings.ifUsable(partition.topicPartition().topic());
        if (usable != null) {
            partition.maintenance().updateSettings(usable, settings.lagLimits());
        }
        return usable != null;
    }

    /** The log of a replica could not be opened or created. Says why, once, and lets another replica lead. */
    void putOffline(PartitionView view, Exception cause) {
        if (map.putOffline(view.topicPartition(), view.topicId(), cause.toString())) {
            services.events().onStorageFailure(view.topicPartition(), cause, true);
        }
        if (DiskErrors.mayPass(cause)) {
            unplaced.add(view.topicPartition());
        } else {
            unplaced.remove(view.topicPartition());
        }
        ReplicaRecovery.Failure ofFiles =
                DiskFull.causes(cause) ? ReplicaRecovery.Failure.FULL_DISK : ReplicaRecovery.Failure.FILES;
        boolean filesAreGood = cause instanceof ConfigException || cause instanceof CodecUnavailableException;
        recoveries.onFailed(view, filesAreGood ? ReplicaRecovery.Failure.SETTINGS : ofFiles);
        TopicIdPartition replica = new TopicIdPartition(view.topicId(), view.topicPartition());
        DataDirectory directory = directories.ofClosedLog(replica);
        ClosedLog known = directory == null ? null : directory.closedLog(replica);
        if (known != null && known.lost() != null) {
            recoveries.onFilesLost(view, known.highWatermark(), !known.clean() && !known.wasOpen());
        }
    }

    /** Keeps what is left of a closed log under another name, so that the replica can be created anew. */
    void setAside(TopicIdPartition replica, DataDirectory directory) throws IOException {
        TopicPartition name = replica.topicPartition();
        Path path = directory.files().pathOf(name);
        Object left = Files.exists(path) ? directory.files().rename(path, name, Kind.STRAY) : "nothing";
        directory.removeClosedLog(replica);
        LOG.warn("[{}] files are missing, so the replica is created again. The old files are in {}", name, left);
    }

    /** Creates a new replica. If its settings are refused or no directory can have it, it is offline, and the result null. */
    @Nullable
    Partition create(PartitionView view) {
        Exception failure = null;
        for (DataDirectory directory : placement.candidates(view)) {
            try {
                return create(view, directory);
            } catch (IOException e) {
                directory.checkDevice(e);
                failure = failure == null || directory.isOnline() ? e : failure;
            } catch (ConfigException e) {
                failure = e;
            }
        }
        if (failure != null) {
            putOffline(view, failure);
        } else if (map.putOffline(view.topicPartition(), view.topicId(), "no usable log directory")) {
            LOG.error(
                    "[{}] no usable log directory for the replica (it belongs in {})",
                    view.topicPartition(),
                    wantedDirectory(view));
        }
        return null;
    }

    private Partition create(PartitionView view, DataDirectory directory) throws IOException {
        TopicPartition name = view.topicPartition();
        TopicIdPartition replica = new TopicIdPartition(view.topicId(), name);
        var unused = settings.of(name.topic()); // refuses before any file is touched
        directory.files().requireOwnName(name);
        boolean fresh = !Files.exists(directory.files().pathOf(name));
        try {
            directory.clearCheckpoints(name);
            if (placement.isInMissingDirectory(view)) {
                IncompleteCopy.mark(directory.files().pathOf(name));
            }
            directory.files().createPartitionDirectory(name, view.topicId());
            Partition created = open(directory, replica, ClosedLog.NOTHING, view.leaderEpoch(), RecoveryProgress.NONE);
            if (isStarting) {
                recoveries.onUnknownAtStart(created);
            }
            host(created);
            return created;
        } catch (IOException e) {
            if (fresh) {
                directory.removeClosedLog(replica);
                leaveNothing(directory.files().pathOf(name));
            }
            throw e;
        }
    }

    private Uuid wantedDirectory(PartitionView view) {
        return view.directoryOf(services.nodeId());
    }

    /**
     * Deletes the incomplete directory, because the replica may be created in another one, or here at the next attempt.
     */
    private static void leaveNothing(Path halfMade) {
        try {
            FileTree.delete(halfMade);
        } catch (IOException e) {
            LOG.debug("{} stays behind: {}", halfMade, e.toString());
        }
    }

    /**
     * Removes a replica. It stops at once. A disk worker waits for current tasks of the log, such as a flush, and
     * renames its directory; the files are deleted after {@code file.delete.delay.ms}.
     */
    void remove(Partition partition, Errors reason) {
        partition.stop(reason);
        DataDirectory directory = directories.of(partition);
        unhost(partition);
        if (directory != null && directory.isOnline()) {
            work.begin("removal", partition.topicPartition(), () -> removeFiles(partition, directory));
        }
        services.events().onRemoved(partition.topicPartition());
    }

    private Runnable removeFiles(Partition partition, DataDirectory directory) {
        TopicIdPartition replica = new TopicIdPartition(partition.topicId(), partition.topicPartition());
        partition.maintenance().abandon();
        try {
            removeFiles(replica, directory);
            return () -> {};
        } catch (IOException e) {
            // If it is needed again before the directory could be renamed, it must be recovered, because it was not
            // closed cleanly.
            directory.addClosedLog(replica, ClosedLog.of(partition, false));
            directory.failed(e);
            return () -> notRemoved.add(replica);
        }
    }

    private void removeFiles(TopicIdPartition replica, DataDirectory directory) throws IOException {
        TopicPartition name = replica.topicPartition();
        Path renamed = directory.files().rename(directory.files().pathOf(name), name, Kind.DELETED);
        directory.removeClosedLog(replica);
        directory.forgetHighWatermark(name);
        deleteLater(renamed, settings.fileDeleteDelayMs(name.topic()));
    }

    /** Removes a replica whose log is closed. A running task does that itself. */
    void removeClosed(TopicIdPartition replica) {
        if (work.isUnderWay(replica.topicPartition())) {
            return;
        }
        for (DataDirectory directory : directories.all()) {
            if (directory.isOnline() && directory.closedLog(replica) != null) {
                try {
                    removeFiles(replica, directory);
                } catch (NoSuchFileException e) {
                    directory.removeClosedLog(replica); // something else has removed it
                } catch (IOException e) {
                    notRemoved.add(replica);
                    directory.failed(e);
                }
            }
        }
    }

    /** Like {@link #removeClosed(TopicIdPartition)}, for all replicas of a topic. */
    void removeClosed(Uuid topicId) {
        for (DataDirectory directory : directories.all()) {
            directory.closedLogsOf(topicId).forEach(this::removeClosed);
        }
    }

    /** Tries again to rename directories, because the disk may have space now. */
    void retryRemovals(AppliedImage image) {
        List<TopicIdPartition> again = List.copyOf(notRemoved);
        notRemoved.clear();
        again.stream().filter(replica -> !image.isWanted(replica)).forEach(this::removeClosed);
    }

    /**
     * Deletes a renamed directory after a delay. If that fails, or the process ends before, the next start deletes it.
     * Any thread.
     */
    void deleteLater(Path path, long delayMs) {
        services.disk().deleteAfter(delayMs, FILES_OF_DIRECTORY, "deletion of " + path, () -> FileTree.delete(path));
    }

    /** Deletes the copy of a move that was given up. It stays if a wanted replica has lost its log. Any thread. */
    void discardCopy(Partition original, DataDirectory to, Path copy) {
        TopicPartition name = original.topicPartition();
        services.disk().deleteAfter(0, FILES_OF_DIRECTORY, "deletion of " + copy, () -> {
            boolean hasLog = directories.all().stream()
                    .anyMatch(each ->
                            each.isOnline() && Files.isDirectory(each.files().pathOf(name)));
            if (!hasLog
                    && applied.isWanted(new TopicIdPartition(original.topicId(), name))
                    && LeftoverDirectories.hasRecords(copy)) {
                LeftoverDirectories.keep(to, copy, name);
            } else {
                FileTree.delete(copy);
            }
        });
    }

    /** Removes the replica from this broker's partitions and from its directory's list. Its files stay. Any thread. */
    void unhost(Partition partition) {
        map.remove(partition);
        directories.all().forEach(directory -> directory.partitions().remove(partition));
    }
}
