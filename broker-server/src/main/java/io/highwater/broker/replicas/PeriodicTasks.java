package io.highwater.broker.replicas;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Periodic tasks for all partitions: checkpoints, retention, flushes, expiry of producers, ticks of leaders, checks of
 * free space.
 */
final class PeriodicTasks {
    /** The maximum interval between two checks of {@code flush.ms}. */
    private static final long FLUSH_LOOK_MAX_MS = 1_000;

    /** A segment is closed when it has not been used for between one and two of these. */
    private static final long SEGMENT_IDLE_MS = 60_000;

    private static final long CAUGHT_UP_CHECKPOINT_MS = 60_000;
    private static final long ASIDE_EXPIRY_MS = 60_000;

    private final OpenSegments openSegments;
    private final AppliedImage image;
    private final PartitionMap map;
    private final DataDirectories directories;
    private final PartitionServices services;

    /** Guarded by this, because a stop may come while the tasks begin. */
    private final List<Runnable> ends = new ArrayList<>();

    private boolean isEnded;

    /** The maximum delay of the first run of each task. */
    private long firstMs;

    PeriodicTasks(ReplicaServices shared) {
        this.openSegments = shared.openSegments();
        this.image = shared.image();
        this.map = shared.map();
        this.directories = shared.directories();
        this.services = shared.partitions();
    }

    private interface DirectoryTask {
        void on(DataDirectory directory) throws IOException;
    }

    private interface PartitionTask {
        void on(Partition partition) throws IOException;
    }

    /** @param retryFailed calls {@link ImageApplier#retryFailed} */
    synchronized void start(BrokerConfig config, Runnable retryFailed) {
        if (isEnded) {
            return;
        }
        firstMs = config.getLong("log.initial.task.delay.ms");
        every(
                config.getLong("replica.high.watermark.checkpoint.interval.ms"),
                "high watermark checkpoint",
                () -> directories(directory -> directory.checkpoints().writeHighWatermarks()));
        every(config.getLong("replica.high.watermark.checkpoint.interval.ms"), "flush of synced logs", () -> {
            partitions(partition -> partition.maintenance().flushSynced());
            directories(directory -> directory.checkpoints().writeFlushedLogs());
        });
        every(
                config.getInt("log.flush.offset.checkpoint.interval.ms"),
                "recovery point checkpoint",
                () -> directories(directory -> directory.checkpoints().writeRecoveryPoints()));
        every(
                config.getInt("log.flush.start.offset.checkpoint.interval.ms"),
                "log start checkpoint",
                () -> directories(directory -> directory.checkpoints().writeLogStarts()));
        every(
                config.getLong("log.retention.check.interval.ms"),
                "retention",
                () -> partitions(partition -> partition.maintenance().retain()));
        long flushLookMs = config.getLong("log.flush.scheduler.interval.ms");
        every(
                flushLookMs < 0 ? FLUSH_LOOK_MAX_MS : Math.min(FLUSH_LOOK_MAX_MS, flushLookMs),
                "flush",
                () -> partitions(partition -> partition.maintenance().flushIfDue()));
        every(
                config.getInt("producer.id.expiration.check.interval.ms"),
                "expiry of producers",
                () -> partitions(partition -> partition.maintenance().expireProducers()));
        every(
                config.getLong("replica.lag.time.max.ms") / 2,
                "look for lagging followers",
                () -> partitions(partition -> partition.leaderSide().onTick()));
        LateTransactions transactions =
                new LateTransactions(map, services, config.getInt("transaction.max.timeout.ms"));
        every(LateTransactions.LOOK_MS, "look for late transactions", transactions::look);
        every(UnplacedReplicas.RETRY_MS, "retry of failed replicas", retryFailed::run);
        every(SEGMENT_IDLE_MS, "close idle segments", openSegments::closeIdle);
        every(
                CAUGHT_UP_CHECKPOINT_MS,
                "checkpoint of catch-up times",
                () -> directories(directory -> directory.caughtUpTimes().write(directory.partitions())));
        every(
                ASIDE_EXPIRY_MS,
                "expiry of files kept aside",
                () -> directories(directory -> {
                    directory.aside().expire();
                    directory.removeAside(image::lacksTopic); // those that were deleted while this broker was down
                    directory.eraseAside();
                }));
        watchRoom();
    }

    /** No round begins any more. */
    synchronized void end() {
        isEnded = true;
        ends.forEach(Runnable::run);
        ends.clear();
    }

    private void watchRoom() {
        directories(DataDirectory::beginReserve);
        AtomicBoolean isCounting = new AtomicBoolean();
        every(DiskReserve.LOOK_MS, "look at the room of log directories", () -> {
            directories(DataDirectory::lookAtRoom);
            if (directories.all().stream().anyMatch(DataDirectory::isShortOfRoom)) {
                partitions(partition -> partition.maintenance().retainIfShortOfRoom());
            }
            // On another worker, because counting the files of a full disk takes long.
            if (directories.all().stream().anyMatch(DataDirectory::refusesRecords)
                    && isCounting.compareAndSet(false, true)) {
                services.disk()
                        .run(() -> directories(DataDirectory::countIfFull))
                        .onComplete(done -> isCounting.set(false));
            }
        });
        ends.add(() -> directories(DataDirectory::endReserve));
    }

    private void every(long intervalMs, String name, DiskWorkers.Task task) {
        long interval = Math.max(1, intervalMs);
        ends.add(services.disk().every(Math.min(interval, firstMs), interval, name, task));
    }

    private void directories(DirectoryTask task) {
        for (DataDirectory directory : directories.all()) {
            try {
                if (directory.isOnline()) {
                    task.on(directory);
                }
            } catch (IOException e) {
                directory.failed(e);
            }
        }
    }

    private void partitions(PartitionTask task) {
        for (Partition partition : map.all()) {
            try {
                if (!partition.isGone()) {
                    task.on(partition);
                }
            } catch (IOException | RuntimeException e) {
                DataDirectory directory = directories.of(partition);
                if (directory != null) {
                    directory.failed(partition.log(), e);
                }
            }
        }
    }
}
