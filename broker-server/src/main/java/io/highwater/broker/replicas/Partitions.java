package io.highwater.broker.replicas;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.replicas.recovery.Recoveries;
import io.highwater.broker.replicas.recovery.RecoveryServices;
import io.highwater.broker.replicas.recovery.ReplicaHost;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.WriteWaits;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.dir.CleanShutdown;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.segment.OpenSegmentLimit;
import io.highwater.storage.segment.OpenSegments;
import io.highwater.storage.segment.PageCacheClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions hosted by this broker. Lookups from any thread, without a lock. Images are applied in order by one
 * thread; the first one opens the logs that are found on disk.
 */
public final class Partitions implements ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Partitions.class);
    private static final long LOADING_WAIT_SECONDS = 60;

    private final LiveConfig config;
    private final ParkedRequests parked;
    private final PartitionMap map;
    private final DataDirectories directories;
    private final ReplicaServices shared;
    private final ReplicaStore store;
    private final ReplicaRoles roles;
    private final ReplicaReopening reopening;
    private final ReplicaMoves moves;
    private final ImageApplier images;
    private final PeriodicTasks periodicTasks;
    private final LoadProgress loadProgress = new LoadProgress();
    private final Promise<Void> loaded = Promise.promise();
    private final ExecutorService applier;
    private final Clock clock;
    private final @Nullable DirectoryDisk metadataDisk;

    private final AtomicBoolean isEnded = new AtomicBoolean();

    /** Whether the first image has come, which opens the logs. The applier's. */
    private boolean opened;

    /**
     * No partitions yet.
     *
     * @param image the newest
     * @param onAllDirectoriesFailed called when nothing can be stored any more: the process has to end
     */
    public Partitions(
            LiveConfig config,
            Supplier<ClusterImage> image,
            PartitionServices services,
            RecoveryServices recovery,
            Consumer<Throwable> onAllDirectoriesFailed) {
        this(
                config,
                image,
                services,
                recovery,
                onAllDirectoriesFailed,
                ThreadPool.single("highwater-partitions", ThreadPool.LIMITED_BY_CALLER));
    }

    /** @param applier applies images, one task at a time; shut down by {@link #close} */
    public Partitions(
            LiveConfig config,
            Supplier<ClusterImage> image,
            PartitionServices given,
            RecoveryServices recovery,
            Consumer<Throwable> onAllDirectoriesFailed,
            ExecutorService applier) {
        this.parked = new ParkedRequests(given.deadlines());
        PartitionServices services = given.with(parked);
        this.applier = applier;
        this.clock = services.clock();
        this.config = config;
        Path metadata = config.current().metadataLogDir();
        this.metadataDisk = config.current().logDirs().contains(metadata)
                ? null
                : new DirectoryDisk(metadata, () -> 0, services.clock());
        this.map = new PartitionMap(services.nodeId(), image, parked::wake);
        this.directories = new DataDirectories(onAllDirectoriesFailed);
        CurrentSettings settings = new CurrentSettings(config, image);
        AppliedImage applied = new AppliedImage(services.nodeId());
        ReplicaPlacement placement = new ReplicaPlacement(directories, services);
        ReplicaHost host = new RecoveryHost(this::shared, this::images, this::reopening);
        this.shared = new ReplicaServices(
                applied,
                map,
                directories,
                placement,
                new ReplicaDescriptions(services.nodeId(), applied, placement, settings, recovery.brokerEpoch()),
                settings,
                new ReplicaWork(services.disk(), applier),
                new OpenSegments(
                        ProcessLimits.of(config.current()).ownFiles(),
                        OpenSegmentLimit.mappings(),
                        new PageCacheClock(services.clock()::nanos)),
                services,
                new Recoveries(host, services, recovery, config, applier));
        services.metrics().disk().watchSegments(shared.openSegments()::count, shared.openSegments()::evictions);
        services.metrics()
                .disk()
                .watchAside(() -> directories.all().stream()
                        .mapToLong(directory -> directory.aside().sizeBytes())
                        .sum());
        this.store = new ReplicaStore(shared);
        this.roles = new ReplicaRoles(shared, applier);
        this.reopening = new ReplicaReopening(shared, store, roles);
        this.moves =
                new ReplicaMoves(shared, store, reopening, new MovePauses(services.clock(), parked::wake), applier);
        this.images = new ImageApplier(shared, store, roles, reopening);
        this.periodicTasks = new PeriodicTasks(shared);
    }

    /**
     * Takes the directories, and reads the markers that tell whether their logs were closed in order. The markers stay
     * until the logs are opened. To be called once, before this listens to images.
     *
     * @param opened formatted directories; closed by the caller, after {@link #close}
     * @return the broker epoch of the process before, -1 if it did not end in order everywhere
     * @throws IOException if a marker cannot be read
     */
    public long use(List<LogDirectory> opened) throws IOException {
        List<DataDirectory> all = new ArrayList<>();
        Set<Long> epochs = new HashSet<>();
        for (LogDirectory directory : opened) {
            CleanShutdown marker = CleanShutdown.read(directory.path());
            epochs.add(marker == null ? -1 : marker.brokerEpoch());
            all.add(new DataDirectory(directory, marker, shared, directories::onOffline, this::onLogFailed));
        }
        directories.use(all);
        cordon(config.current());
        config.onChange(now -> {
            cordon(now);
            applier.execute(() -> {
                map.all().forEach(store::refresh);
                parked.wake();
            });
        });
        return epochs.size() == 1 ? epochs.iterator().next() : -1;
    }

    /** Names the log directories that the start could not use. To be called before {@link #use}. */
    public void startWithout(List<Path> unusable) {
        directories.leaveOut(unusable);
    }

    private void onLogFailed(Partition partition) {
        try {
            applier.execute(() -> reopening.handOverIfFailed(partition));
        } catch (RejectedExecutionException e) {
            LOG.debug("[{}] is not handed over, because the broker stops", partition.topicPartition());
        }
    }

    private void cordon(BrokerConfig now) {
        Set<Path> cordoned = now.cordonedLogDirs();
        directories
                .all()
                .forEach(directory -> directory.setCordoned(
                        cordoned.contains(directory.files().path())));
    }

    /** Completes when the logs on disk are open and the first image is applied: from then on this broker can serve. */
    public Future<Void> loaded() {
        return loaded.future();
    }

    /** How far it is until {@link #loaded}, in words. */
    public String loadProgress() {
        return loadProgress.describe();
    }

    /** Completes when every image that this has been given so far is applied. Fails if it is closed. */
    public Future<Void> applied() {
        Promise<Void> promise = Promise.promise();
        try {
            applier.execute(promise::complete);
        } catch (RejectedExecutionException closed) {
            promise.fail(closed);
        }
        return promise.future();
    }

    /** See {@link PartitionMap#becomingLeader}; by name or by id, as a request gives the topic. Hot. */
    public @Nullable PartitionView becomingLeader(String topic, Uuid topicId, int index) {
        return map.becomingLeader(topic, topicId, index);
    }

    /** The requests that wait for a role, or for the end of a doubt or a move. */
    public ParkedRequests parked() {
        return parked;
    }

    /** See {@link ImageApplier#hurry}. */
    public void hurry(PartitionView partition) {
        images.hurry(partition.topicPartition());
    }

    @Override
    public void onChange(ImageChange change) {
        // New settings hold at once: the applier may still be opening partitions of an earlier image.
        for (ConfigResource resource : change.changedConfigs()) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                map.ofTopic(resource.name()).forEach(store::refresh);
            }
        }
        parked.wake();
        applier.execute(() -> {
            try {
                if (!opened) {
                    opened = true;
                    openLogs(change.after());
                }
                images.apply(change);
                store.onStarted();
                loaded.tryComplete();
            } catch (RuntimeException e) {
                LOG.error(
                        "The image of offset {} could not be applied",
                        change.after().offset(),
                        e);
                loaded.tryFail(e);
            }
        });
    }

    private void openLogs(ClusterImage image) {
        if (loadProgress.isCancelled()) {
            return;
        }
        try {
            for (DataDirectory directory : directories.all()) {
                var unused = directory.files().takeCleanShutdown();
            }
        } catch (IOException e) {
            loaded.tryFail(e);
            return;
        }
        shared.image().set(image);
        images.exchange().load();
        new LogLoading(shared, store, image, loadProgress)
                .load(directories.all(), config.current().getInt("num.recovery.threads.per.data.dir"));
        if (directories.areLoaded()) {
            periodicTasks.start(config.current(), this::retryFailed);
        }
    }

    /** That of its node. */
    public Clock clock() {
        return clock;
    }

    /** Opens no further log, because the broker stops. Does not wait for those that are being opened. Any thread. */
    public void cancelLoading() {
        loaded.tryFail(new CancellationException("the broker stops"));
        loadProgress.cancel();
    }

    /** See {@link ImageApplier#retryFailed}. */
    void retryFailed() {
        applier.execute(images::retryFailed);
    }

    /**
     * By topic name; the error of a miss is UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER or KAFKA_STORAGE_ERROR.
     */
    public PartitionLookup lookup(String topic, int index) {
        return map.lookup(topic, index);
    }

    /** By topic id; as above, and UNKNOWN_TOPIC_ID if no topic has the id. */
    public PartitionLookup lookup(Uuid topicId, int index) {
        return map.lookup(topicId, index);
    }

    /** By name or by id, as a request gives the topic. */
    public PartitionLookup lookup(String topic, Uuid topicId, int index) {
        return ClusterImage.isByName(topicId) ? lookup(topic, index) : lookup(topicId, index);
    }

    /**
     * Whether this broker leads that partition and takes records; an earlier topic of the same name, which may still be
     * here, does not count.
     */
    public boolean isServing(Uuid topicId, int index) {
        Partition partition = map.lookup(topicId, index).partition();
        return partition != null && partition.role().leading();
    }

    /** Whether that partition should be here, but its log could not be opened or its directory has failed. */
    public boolean hasFailed(Uuid topicId, int index) {
        return map.lookup(topicId, index).error() == Errors.KAFKA_STORAGE_ERROR;
    }

    /** See {@link io.highwater.replication.Membership#isCutOff}. Hot. */
    public boolean isCutOff() {
        return shared.partitions().membership().isCutOff();
    }

    /** See {@link WriteWaits#mayDelayAppends}. Hot. */
    public boolean mayDelayAppends() {
        PartitionServices services = shared.partitions();
        return WriteWaits.mayDelayAppends(
                services.membership(), services.clock().monotonicMs());
    }

    /** All hosted partitions, a weakly consistent view. */
    public Collection<Partition> hosted() {
        return map.all();
    }

    /** The state of each replica here that works; each is locked by itself, for a moment. */
    public List<ReplicaState> states() {
        List<ReplicaState> states = new ArrayList<>();
        for (Partition partition : map.all()) {
            ReplicaState state = partition.isGone() ? null : partition.stateUnlessHung();
            if (state != null) {
                states.add(state);
            }
        }
        return states;
    }

    /** How many replicas should be here and are offline. */
    public int offlineCount() {
        return map.offlineCount();
    }

    /**
     * Starts to move a replica to another log directory, in place of a move that may be under way; the directory that
     * it lies in only ends that one.
     *
     * @return LOG_DIR_NOT_FOUND, KAFKA_STORAGE_ERROR, REPLICA_NOT_AVAILABLE, or INVALID_REPLICA_ASSIGNMENT for a
     *     cordoned directory, if it cannot be
     */
    public Errors move(TopicPartition partition, Path destination) {
        if (config.current()
                .cordonedLogDirs()
                .contains(destination.toAbsolutePath().normalize())) {
            return Errors.INVALID_REPLICA_ASSIGNMENT;
        }
        return directories.leftOut().contains(destination.toAbsolutePath().normalize())
                ? Errors.KAFKA_STORAGE_ERROR
                : moves.start(partition, destination);
    }

    /** The leaders that stop for a moment at the end of a {@link #move}. */
    public MovePauses movePauses() {
        return moves.pauses();
    }

    /** One for each log directory that has failed or is full. Does not wait. */
    public List<Condition> conditions() {
        return Stream.concat(
                        directories.all().stream().flatMap(each -> each.condition().stream()),
                        directories.leftOut().stream().map(path -> Condition.directoryOffline(path.toString())))
                .toList();
    }

    /** The log directories. */
    public List<DirectoryView> directories() {
        // The moves first: one that ends in between is then seen twice, and not missed.
        Map<DataDirectory, List<ArrivingReplica>> arriving =
                directories.all().stream().collect(Collectors.toMap(directory -> directory, moves::arrivingIn));
        Map<Path, List<Partition>> replicas = map.byDirectory();
        Stream<DirectoryView> open = directories.all().stream()
                .map(directory -> view(
                        directory,
                        replicas.getOrDefault(directory.files().path(), List.of()),
                        arriving.getOrDefault(directory, List.of())));
        return Stream.concat(open, directories.leftOut().stream().map(DirectoryView::leftOut))
                .toList();
    }

    /** Each log directory, and whether it works. Looks at no replica. */
    public Map<Path, Boolean> directoriesOnline() {
        Map<Path, Boolean> online = new HashMap<>();
        directories.leftOut().forEach(path -> online.put(path, false));
        directories.all().forEach(directory -> online.put(directory.files().path(), directory.isOnline()));
        return online;
    }

    /** How many records the slowest move to another log directory has left to copy. */
    public long largestLagOfMoves() {
        return directories.all().stream()
                .flatMap(directory -> moves.arrivingIn(directory).stream())
                .mapToLong(ArrivingReplica::offsetLag)
                .max()
                .orElse(0);
    }

    private static DirectoryView view(DataDirectory directory, List<Partition> replicas, List<ArrivingReplica> moved) {
        Set<TopicPartition> present = moved.isEmpty()
                ? Set.of()
                : replicas.stream().map(Partition::topicPartition).collect(Collectors.toSet());
        return new DirectoryView(
                directory.files().path(),
                directory.id(),
                directory.isOnline(),
                directory.isCordoned(),
                replicas,
                moved.stream().filter(one -> !present.contains(one.partition())).toList(),
                directory.fullOf());
    }

    /** Of all logs. */
    public OpenSegments openSegments() {
        return shared.openSegments();
    }

    /** The disks of the working log directories, and that of the metadata log if it has a directory of its own. */
    public List<DirectoryDisk> disks() {
        List<DirectoryDisk> disks = new ArrayList<>();
        for (DataDirectory directory : directories.all()) {
            if (directory.isOnline()) {
                disks.add(directory.disk());
            }
        }
        if (metadataDisk != null) {
            disks.add(metadataDisk);
        }
        return disks;
    }

    /** Whether a working log directory refuses records for lack of room. */
    public boolean isAnyDirectoryFull() {
        return directories.all().stream().anyMatch(directory -> directory.isOnline() && directory.refusesRecords());
    }

    /** The replicas of each working log directory. */
    public Map<Path, List<Partition>> byDirectory() {
        return directories.all().stream()
                .filter(DataDirectory::isOnline)
                .collect(Collectors.toMap(
                        directory -> directory.files().path(), directory -> List.copyOf(directory.partitions())));
    }

    /** The recovery of the replicas. */
    public Recoveries recoveries() {
        return shared.recoveries();
    }

    ReplicaServices shared() {
        return shared;
    }

    private ImageApplier images() {
        return images;
    }

    private ReplicaReopening reopening() {
        return reopening;
    }

    /**
     * Stops in order: nothing is served any more, watermarks are written down, logs closed, recovery points and log
     * starts written down, and each directory marked as clean. Blocks for the disks. See {@link CleanClose} for the
     * directories that are not marked.
     */
    @Override
    public void close() {
        close(-1);
    }

    /**
     * As {@link #close()}.
     *
     * @param brokerEpoch of the registration that ends, for the marker; -1 if this process has not registered
     * @return false if a wait has timed out, so that logs may still be in use
     */
    public boolean close(long brokerEpoch) {
        if (!isEnded.compareAndSet(false, true)) {
            return true;
        }
        if (!endApplying()) {
            new CleanClose(shared).giveUp();
            return false;
        }
        return new CleanClose(shared).close(brokerEpoch);
    }

    /**
     * Stops as the death of the process would, for tests: nothing is served any more, and nothing is written down. The
     * directories are as if their logs were still in use.
     */
    public void abandon() {
        if (isEnded.compareAndSet(false, true)) {
            boolean hasEnded = endApplying();
            map.all().forEach(partition -> partition.stop(Errors.NOT_LEADER_OR_FOLLOWER));
            if (hasEnded) { // otherwise the work may wait for the applier for ever
                shared.work().ended().await();
            }
            for (DataDirectory directory : directories.all()) {
                for (Partition partition : directory.partitions()) {
                    partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
                    partition.maintenance().abandon();
                }
            }
        }
    }

    /** Returns whether the applier has ended, so that nothing changes any more. */
    private boolean endApplying() {
        cancelLoading();
        periodicTasks.end();
        moves.end();
        applier.shutdown();
        // Creating thousands of partitions can take long, whereas a cancelled loading only ends one log.
        long waitSeconds = directories.areLoaded() ? CleanClose.CLOSE_WAIT_SECONDS : LOADING_WAIT_SECONDS;
        try {
            if (applier.awaitTermination(waitSeconds, TimeUnit.SECONDS)) {
                return true;
            }
            LOG.error(
                    "{} after {} s; the next start recovers the logs",
                    directories.areLoaded() ? "An image is still being applied" : "A log is still being opened",
                    waitSeconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
