package io.highwater.broker.partition;

import io.highwater.broker.disk.SyncQueue;
import io.highwater.replication.LeaderReplica;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The maintenance of a replica's log: new settings, retention, syncs and flushes, expiry of producers, and closing. For disk
 * workers.
 */
public final class LogMaintenance {
    private final SharedLog log;
    private final PartitionLock lock;
    private final PartitionServices services;
    private final DirectoryTasks tasks;
    private final SyncQueue.Log syncs;

    /** Most logs never have one, and all are asked each second. It stays set: records may still await a flush. */
    private volatile boolean hadFlushLimit;

    /** Whether a sync was ever asked for, as transactions do without a flush limit. */
    private volatile boolean hadSync;

    LogMaintenance(SharedLog log, PartitionLock lock, PartitionServices services, DirectoryTasks tasks) {
        this.log = log;
        this.lock = lock;
        this.services = services;
        this.tasks = tasks;
        this.syncs = tasks.directory().disk().syncs().add(services.disk(), this::syncNow);
        noteFlushLimit(log.settings());
    }

    /** Sets new settings, which are used from the next append on. Does not wait for a disk. */
    public void updateSettings(LogSettings settings, LagLimits lagLimits) {
        lock.change((role, nowMs) -> {
            noteFlushLimit(settings);
            return role.onSettings(settings, lagLimits, nowMs);
        });
        forgetRemotePartIfOff();
    }

    /** Stores the start offsets of all logs in its directory now, if they have changed. */
    public void checkpointLogStart() throws IOException {
        tasks.directory().checkpointLogStarts();
    }

    private void forgetRemotePartIfOff() {
        if (log.logStartOffset() < log.localStartOffset()) {
            lock.maintainLog((owned, role) ->
                    owned.forgetRemotePartIfOff() ? role.onLogStartRaised(owned) : Completions.NOTHING);
        }
    }

    /**
     * Deletes old segments. Does nothing while the log is truncated.
     *
     * @throws UncheckedIOException if the disk failed
     */
    public void retain() {
        forgetRemotePartIfOff();
        try {
            log.prepareRetention(services.clock().wallMs());
            log.preparation().run(this::tryToRetain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@link #retain}, but only if the disk is short of room and whole segments lie below the log start. */
    public void retainIfShortOfRoom() {
        if (tasks.directory().isShortOfRoom()
                && log.firstSegmentBaseOffset() < log.segmentBaseOffset(log.logStartOffset())) {
            retain();
        }
    }

    private void tryToRetain() {
        lock.maintainLog((owned, role) -> {
            try {
                int segments =
                        owned.retain(services.clock().wallMs(), role.published().highWatermark());
                return segments == 0 ? Completions.NOTHING : role.onLogStartRaised(owned);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** Flushes the log if {@code flush.ms} has passed, and asks again for a sync that has failed without harm. */
    public void flushIfDue() throws IOException {
        if (!hadFlushLimit && !hadSync) {
            return;
        }
        if (log.isFlushDue(services.clock().wallMs())) {
            flush();
        }
        syncIfLeaderWaits();
    }

    /** Flushes the log, and waits for the disk. */
    public void flush() throws IOException {
        long startNanos = services.clock().nanos();
        tasks.directory().disk().faults().beforeSync();
        log.flush();
        services.metrics().disk().flushed(services.clock().nanos() - startNanos);
    }

    /** See {@link SharedLog#flushSynced}. */
    public void flushSynced() throws IOException {
        if (hadFlushLimit) {
            log.flushSynced();
        }
    }

    /** See {@link SharedLog#sync}. A failure has been reported to the log directory. Does not wait. Hot. */
    Future<Boolean> sync() {
        hadSync = true;
        return syncs.request();
    }

    /** Does not wait. */
    void syncIfLeaderWaits() {
        if (lock.ask(role -> role.asLeader().awaitsFlush())) {
            var unused = sync();
        }
    }

    private boolean syncNow() throws IOException {
        LeaderReplica leader = lock.ask(ReplicaRole::leader);
        long endOffset = log.logEndOffset();
        long startNanos = services.clock().nanos();
        try {
            tasks.directory().disk().faults().beforeSync();
            if (!log.sync()) {
                return false;
            }
        } catch (IOException | RuntimeException e) {
            tasks.directory().failed(log, e);
            throw e;
        }
        services.metrics().disk().flushed(services.clock().nanos() - startNanos);
        if (leader != null) {
            lock.change((role, nowMs) -> role.asLeader().onFlushed(leader, endOffset, nowMs));
        }
        return true;
    }

    /** Corrects the leader epochs as a check has found necessary. Returns what has changed, or null. */
    public @Nullable String correctEpochs() {
        return lock.changeLog(
                        Optional.<String>empty(),
                        (owned, role, nowMs) -> Changed.only(Optional.ofNullable(owned.correctEpochs())))
                .orElse(null);
    }

    /** {@code producer.id.expiration.ms} has changed. */
    public void expireProducersAfter(long idleMs) {
        log.expireProducersAfter(idleMs);
    }

    /** Removes producers that have been idle for {@code producer.id.expiration.ms}. */
    public void expireProducers() {
        lock.maintainLog((owned, role) -> {
            owned.producers().removeExpired(services.clock().wallMs());
            return Completions.NOTHING;
        });
    }

    /** Closes the log. {@link Partition#stop} must be called before. */
    public void close() throws IOException {
        take().close();
    }

    /**
     * Closes the log without writing anything, as if the process had died. {@link Partition#stop} must be called
     * before.
     */
    public void abandon() {
        take().abandon();
    }

    /**
     * Does not hold the lock while the log is closed, because late requests need it, and must not wait for the disk.
     */
    private PartitionLog take() {
        tasks.end();
        return lock.takeLog();
    }

    private void noteFlushLimit(LogSettings settings) {
        if (settings.flush().ms() < Long.MAX_VALUE || settings.flush().messages() < Long.MAX_VALUE) {
            hadFlushLimit = true;
        }
    }
}
