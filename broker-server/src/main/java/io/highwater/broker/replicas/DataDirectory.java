package io.highwater.broker.replicas;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskErrors;
import io.highwater.broker.disk.DiskFull;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.partition.ReplicaDirectory;
import io.highwater.broker.replicas.recovery.CaughtUpTimes;
import io.highwater.broker.replicas.recovery.LogsInDoubt;
import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.damage.AsideBatches;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.dir.CleanShutdown;
import io.highwater.storage.dir.DirectoryIdentity;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.dir.ReplacedLogs;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One log directory with its replicas. Decides what a failure means: the directory fails only if its device does, and
 * everything else concerns one request or one log. A failed sync concerns at least its log, whatever its text. Any
 * thread.
 */
final class DataDirectory implements ReplicaDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    /** The time between two log lines about failures that repeat, such as those of a full disk. */
    private static final long LOG_EVERY_MS = 5_000;

    private final LogDirectory files;
    private final Uuid id;

    /** Null unless the previous process has closed its logs cleanly. */
    private final @Nullable CleanShutdown lastStop;

    private final PartitionServices services;
    private final OpenSegments openSegments;
    private final Consumer<Throwable> onOffline;
    private final Consumer<Partition> onLogFailed;
    private final AsideFiles aside;

    /** The last one of each replica, so that a file which also has later records is not read again and again. */
    private final Map<Partition, Erasure> erasures = Collections.synchronizedMap(new WeakHashMap<>());

    private record Erasure(long offset, long asideBytes) {}

    private final ReplacedLogs replaced;
    private final CaughtUpTimes caughtUpTimes;
    private final LogsInDoubt inDoubt;
    private final Set<Partition> partitions = ConcurrentHashMap.newKeySet();

    /** Closed logs in this directory, because they could not be opened or removed, or are being moved. */
    private final Map<TopicIdPartition, ClosedLog> closedLogs = new ConcurrentHashMap<>();

    private final DirectoryCheckpoints checkpoints;
    private final DirectoryDisk disk;
    private final AtomicBoolean online = new AtomicBoolean(true);
    private final AtomicLong loggedAtMs = new AtomicLong(-LOG_EVERY_MS);
    private volatile boolean cordoned;

    /** Null until the periodic tasks begin, and if the disk cannot be checked. */
    private volatile @Nullable DiskReserve reserve;

    /**
     * @param onOffline called once, when the directory has failed
     * @param onLogFailed called when one replica has been stopped, because its log has failed
     */
    DataDirectory(
            LogDirectory files,
            @Nullable CleanShutdown lastStop,
            ReplicaServices shared,
            Consumer<Throwable> onOffline,
            Consumer<Partition> onLogFailed) {
        DirectoryIdentity identity = files.identity();
        Uuid directoryId = identity == null ? null : identity.directoryId();
        if (directoryId == null) {
            throw new IllegalStateException("log directory " + files + " has not been formatted");
        }
        this.files = files;
        this.id = directoryId;
        this.lastStop = lastStop;
        this.services = shared.partitions();
        this.openSegments = shared.openSegments();
        this.onOffline = onOffline;
        this.onLogFailed = onLogFailed;

        LiveConfig config = shared.settings().config();
        this.aside = new AsideFiles(
                files.path(),
                () -> new AsideFiles.Limits(
                        config.current().getLong("highwater.aside.max.bytes"),
                        config.current().getLong("highwater.aside.retention.ms")),
                services.clock()::wallMs);
        this.inDoubt = new LogsInDoubt(files.path());
        this.replaced = new ReplacedLogs(files);
        this.caughtUpTimes = new CaughtUpTimes(files.caughtUpTimes());
        this.checkpoints = new DirectoryCheckpoints(files, partitions, closedLogs);
        this.disk = new DirectoryDisk(files.path(), partitions::size, services.clock());
    }

    @Override
    public DirectoryDisk disk() {
        return disk;
    }

    LogDirectory files() {
        return files;
    }

    Uuid id() {
        return id;
    }

    boolean isClean() {
        return lastStop != null;
    }

    /**
     * Writes the marker of a clean shutdown, unless it is still there.
     *
     * @param brokerEpoch -1 if this process has not registered. The marker then keeps the epoch of the last clean stop
     */
    void markClean(long brokerEpoch) throws IOException {
        long epoch = brokerEpoch < 0 && lastStop != null ? lastStop.brokerEpoch() : brokerEpoch;
        if (!new CleanShutdown(epoch).equals(CleanShutdown.read(files.path()))) {
            files.markCleanShutdown(epoch);
        }
    }

    boolean isOnline() {
        return online.get();
    }

    /** Whether new replicas are created in other directories if possible. */
    boolean isCordoned() {
        return cordoned;
    }

    void setCordoned(boolean isCordoned) {
        cordoned = isCordoned;
    }

    DirectoryCheckpoints checkpoints() {
        return checkpoints;
    }

    CaughtUpTimes caughtUpTimes() {
        return caughtUpTimes;
    }

    LogsInDoubt inDoubt() {
        return inDoubt;
    }

    ReplacedLogs replaced() {
        return replaced;
    }

    @Override
    public AsideFiles aside() {
        return aside;
    }

    /** The replicas with an open log in this directory. */
    Set<Partition> partitions() {
        return partitions;
    }

    // closed logs

    /** The offsets of a closed log in this directory, or null. */
    @Nullable
    ClosedLog closedLog(TopicIdPartition replica) {
        return closedLogs.get(replica);
    }

    /** All closed logs in this directory. */
    Map<TopicIdPartition, ClosedLog> closedLogs() {
        return Map.copyOf(closedLogs);
    }

    /** The closed logs of a topic in this directory. */
    List<TopicIdPartition> closedLogsOf(Uuid topicId) {
        return closedLogs.keySet().stream()
                .filter(replica -> replica.topicId().equals(topicId))
                .toList();
    }

    /** Adds a closed log. The checkpoints contain these offsets from now on. */
    void addClosedLog(TopicIdPartition replica, ClosedLog known) {
        synchronized (closedLogs) {
            closedLogs.put(replica, known);
        }
    }

    /** Removes a closed log, because it is open now, or no longer in this directory. */
    void removeClosedLog(TopicIdPartition replica) {
        synchronized (closedLogs) {
            closedLogs.remove(replica);
        }
    }

    /** Whether the next start could use a log without recovery although it needs one. */
    boolean hasUncleanLogs() {
        return closedLogs.values().stream().anyMatch(known -> !known.clean());
    }

    /**
     * To be called before a log is created. The checkpoints may still have the offsets of a deleted log with the same
     * name. After a crash, the new log would be opened with these, and lose its records below the old log start offset.
     */
    void clearCheckpoints(TopicPartition name) throws IOException {
        closedLogs.keySet().removeIf(replica -> replica.topicPartition().equals(name));
        if (checkpoints.names(name)) {
            checkpoints.writeAll();
        }
    }

    /** See {@link DirectoryCheckpoints#forgetHighWatermark}; after a failure, the next checkpoint does it. */
    void forgetHighWatermark(TopicPartition name) {
        try {
            checkpoints.forgetHighWatermark(name);
        } catch (IOException e) {
            failed(e);
        }
    }

    // room on the disk

    /** Starts to reserve space in this directory. */
    void beginReserve() throws IOException {
        beginReserve(new DiskReserve.Disk() {
            @Override
            public long freeBytes() throws IOException {
                return files.usableBytes();
            }

            @Override
            public long totalBytes() throws IOException {
                return files.totalBytes();
            }
        });
    }

    void beginReserve(DiskReserve.Disk disk) throws IOException {
        reserve = new DiskReserve(files.path(), disk, aside);
    }

    /** Checks whether the disk is full, or has enough space again. */
    void lookAtRoom() throws IOException {
        DiskReserve held = reserve;
        if (held != null) {
            held.look();
        }
    }

    /** See {@link DiskReserve#count}. */
    void countIfFull() throws IOException {
        DiskReserve held = reserve;
        if (held != null) {
            held.count();
        }
    }

    /** Empty unless it has failed or is full. */
    Optional<Condition> condition() {
        if (!isOnline()) {
            return Optional.of(Condition.directoryOffline(files.path().toString()));
        }
        return refusesRecords() ? Optional.of(Condition.diskFull(files.path().toString(), fullOf())) : Optional.empty();
    }

    /** See {@link DiskReserve#contents}. */
    List<String> fullOf() {
        DiskReserve held = reserve;
        return held == null ? List.of() : held.contents();
    }

    /** Deletes what is kept aside of these topics. Waits for the disk. */
    void removeAside(Predicate<Uuid> isTopicGone) {
        try {
            if (isOnline()) {
                aside.removeTopics(isTopicGone);
            }
        } catch (IOException e) {
            failed(e);
        }
    }

    /** Deletes what is kept aside of records that DeleteRecords has deleted. Waits for the disk; one call at a time. */
    void eraseAside() {
        try {
            for (Partition each : isOnline() && aside.sizeBytes() > 0 ? partitions : Set.<Partition>of()) {
                long offset = each.log().erasedOffset();
                if (offset > 0 && !new Erasure(offset, aside.sizeBytes()).equals(erasures.get(each))) {
                    AsideBatches.of(aside, new TopicIdPartition(each.topicId(), each.topicPartition()))
                            .eraseBelow(offset);
                    erasures.put(each, new Erasure(offset, aside.sizeBytes()));
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the deleted records that are kept aside in {}: {}", files.path(), e.toString());
        }
    }

    /** The process ends in order. */
    void endReserve() throws IOException {
        DiskReserve held = reserve;
        if (held != null) {
            held.end();
        }
    }

    @Override
    public boolean refusesRecords() {
        DiskReserve held = reserve;
        return held != null && held.isGivenUp();
    }

    @Override
    public boolean isShortOfRoom() {
        DiskReserve held = reserve;
        return held != null && held.isShort();
    }

    // failures

    @Override
    public void failed(SharedLog log, Throwable cause) {
        Partition partition = partitionOf(log);
        if (partition == null || partition.isGone() || cause instanceof KafkaStorageException) {
            return; // the log was closed, or had failed, before
        }
        if (concernsOneRequest(cause) && !log.hasFailedSync()) {
            if (DiskFull.causes(cause)) {
                onFull();
            } else if (DiskErrors.isLimitOfProcess(cause)) {
                var unused = services.disk().run(openSegments::closeUnused);
            }
            if (isTimeToLog()) {
                services.events().onStorageFailure(partition.topicPartition(), cause, false);
            }
            return;
        }
        services.events().onStorageFailure(partition.topicPartition(), cause, true);
        if (DiskErrors.isOfDevice(cause)) {
            goOffline(cause);
            return;
        }
        log.fail(cause);
        partition.stop(Errors.KAFKA_STORAGE_ERROR);
        onLogFailed.accept(partition);
        if (DiskFull.causes(cause)) {
            onFull();
        } else {
            var unused = services.disk().run(() -> checkDevice(cause));
        }
    }

    @Override
    public void failed(Throwable cause) {
        checkDevice(cause);
        if (isOnline() && isTimeToLog()) {
            LOG.error(
                    "Log directory {} {}: {}",
                    this,
                    DiskFull.causes(cause) ? "is full" : "stays online after an error",
                    cause.toString());
        }
    }

    /** Finds out after an error whether the disk is full or has failed. Waits for the disk. */
    void checkDevice(Throwable cause) {
        if (DiskFull.causes(cause)) {
            onFull();
        } else if (DiskErrors.isOfDevice(cause)) {
            goOffline(cause);
        } else if (isOnline()) {
            try {
                files.probe();
            } catch (IOException e) {
                if (!concernsOneRequest(e)) {
                    e.addSuppressed(cause);
                    goOffline(e);
                }
            }
        }
    }

    private static boolean concernsOneRequest(Throwable cause) {
        return DiskFull.causes(cause)
                || DiskErrors.isLimitOfProcess(cause)
                || cause instanceof CorruptRecordException
                || cause instanceof CodecUnavailableException
                || cause instanceof RejectedExecutionException;
    }

    private void goOffline(Throwable cause) {
        if (online.compareAndSet(true, false)) {
            checkpoints.end();
            LOG.error("Log directory {} failed and is offline from now on", this, cause);
            partitions.forEach(partition -> partition.stop(Errors.KAFKA_STORAGE_ERROR));
            services.controller().directoryFailed(id);
            onOffline.accept(cause);
        }
    }

    @Override
    public void checkpointShorterLogs() throws IOException {
        checkpoints.writeShorterLogs();
    }

    @Override
    public void checkpointRecoveryPoints() throws IOException {
        checkpoints.writeRecoveryPoints();
    }

    @Override
    public void checkpointHighWatermarks() throws IOException {
        checkpoints.writeHighWatermarks();
    }

    @Override
    public void checkpointLogStarts() throws IOException {
        checkpoints.writeLogStarts();
    }

    @Override
    public void checkpointFirstDirtyOffsets() throws IOException {
        checkpoints.writeFirstDirtyOffsets();
    }

    private @Nullable Partition partitionOf(SharedLog log) {
        for (Partition partition : partitions) {
            if (partition.log() == log) {
                return partition;
            }
        }
        return null;
    }

    private void onFull() {
        DiskReserve held = reserve;
        if (held != null) {
            held.giveUp();
        }
    }

    private boolean isTimeToLog() {
        long nowMs = services.clock().monotonicMs();
        long lastMs = loggedAtMs.get();
        return nowMs - lastMs >= LOG_EVERY_MS && loggedAtMs.compareAndSet(lastMs, nowMs);
    }

    @Override
    public String toString() {
        return files.toString();
    }
}
