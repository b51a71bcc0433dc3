package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.PartitionView;
import io.highwater.storage.dir.DiskSpace;
import io.highwater.storage.dir.PartitionDirectory;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.dir.ReplacedLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges a log for a new copy. The log moves to the {@link ReplacedLogs}; an {@link IncompleteCopy} follows the leader;
 * then one of the two is deleted. After a crash, the files tell how far that has come. For the thread that applies images.
 */
final class LogExchange {
    private static final Logger LOG = LoggerFactory.getLogger(LogExchange.class);

    /** Of the disk, one part in so many stays free for the records that arrive during a copy. */
    private static final int SPARE_PARTS = 50;

    private final ReplicaServices shared;
    private final ReplicaStore store;
    private final ReplicaReopening reopening;
    private final Consumer<TopicPartition> applyNewest;

    /** The replicas with an old log, and its size if this process has put it there. Any thread. */
    private final Map<TopicPartition, OldLog> oldLogs = new ConcurrentHashMap<>();

    private record OldLog(DataDirectory directory, long sizeBytes) {}

    private interface FileChange {
        void run() throws IOException;
    }

    /** @param applyNewest brings a replica to the latest metadata */
    LogExchange(
            ReplicaServices shared,
            ReplicaStore store,
            ReplicaReopening reopening,
            Consumer<TopicPartition> applyNewest) {
        this.shared = shared;
        this.store = store;
        this.reopening = reopening;
        this.applyNewest = applyNewest;
    }

    /** Finds the old logs of an earlier process, before the logs are opened. */
    void load() {
        for (DataDirectory directory : shared.directories().all()) {
            try {
                directory.replaced().partitions().forEach(name -> oldLogs.put(name, new OldLog(directory, 0)));
            } catch (IOException e) {
                directory.failed(e);
            }
        }
    }

    /** Any thread. */
    boolean hasOldLog(TopicPartition name) {
        return holderOf(name) != null;
    }

    /** Whether a copy of the log fits into its directory, beside those that have begun. */
    boolean hasRoom(Partition partition) {
        DataDirectory directory = shared.directories().of(partition);
        if (directory == null) {
            return false;
        }
        long neededBytes = partition.log().sizeBytes()
                + oldLogs.values().stream()
                        .filter(old -> old.directory == directory)
                        .mapToLong(OldLog::sizeBytes)
                        .sum();
        try {
            DiskSpace disk = DiskSpace.of(directory.files().path());
            return neededBytes + Math.min(neededBytes, disk.totalBytes() / SPARE_PARTS) <= disk.usableBytes();
        } catch (IOException e) {
            directory.failed(e);
            return false;
        }
    }

    /** See {@link ReplicaHost#replaceLog}. */
    void replace(PartitionView view, Partition stopped, String cause) {
        DataDirectory directory = shared.directories().of(stopped);
        if (directory != null && directory.isOnline()) {
            changeFiles(
                    view,
                    stopped,
                    directory,
                    () -> replace(view, directory, stopped.log().sizeBytes(), cause));
        }
    }

    /** See {@link ReplicaHost#restoreLog}. */
    void restore(PartitionView view) {
        DataDirectory holder = holderOf(view.topicPartition());
        if (holder != null) {
            changeFiles(view, shared.map().find(view.topicPartition()), holder, () -> {
                keepBetterLog(view, holder);
                oldLogs.remove(view.topicPartition());
            });
        }
    }

    void deleteOldLog(TopicPartition name) {
        DataDirectory holder = holderOf(name);
        if (holder != null) {
            try {
                if (holder.replaced().has(name)) {
                    delete(holder, holder.replaced().pathOf(name), name);
                }
                oldLogs.remove(name);
                LOG.info("{} needs its old log no more; it is deleted", name);
            } catch (IOException e) {
                holder.failed(e);
            }
        }
    }

    /** Called regularly: deletes the old logs of removed replicas. For the others, the topic may allow an unclean election now. */
    void look() {
        for (TopicPartition name : List.copyOf(oldLogs.keySet())) {
            if (shared.image().wanted(name) != null) {
                applyNewest.accept(name);
            } else if (!shared.work().isUnderWay(name) && !hasFiles(name)) {
                deleteOldLog(name);
            }
        }
    }

    /** A log without metadata is kept if they were lost, and then its old one is too. */
    private boolean hasFiles(TopicPartition name) {
        return shared.directories().all().stream()
                .anyMatch(directory -> Files.exists(directory.files().pathOf(name)));
    }

    private @Nullable DataDirectory holderOf(TopicPartition name) {
        OldLog old = oldLogs.get(name);
        return old != null && old.directory.isOnline() ? old.directory : null;
    }

    /** A disk worker closes the log and changes files. Then the replica is opened, or created if it has no log. */
    private void changeFiles(PartitionView view, @Nullable Partition open, DataDirectory directory, FileChange change) {
        if (open != null) {
            reopening.withdraw(open);
        }
        shared.work().begin("exchange of the log", view.topicPartition(), () -> {
            try {
                if (open != null) {
                    var unused = reopening.close(
                            open, Objects.requireNonNull(shared.directories().of(open)));
                }
                change.run();
                return () -> resume(view, () -> applyNewest.accept(view.topicPartition()));
            } catch (IOException e) {
                directory.checkDevice(e);
                return () -> resume(view, () -> store.putOffline(view, e));
            }
        });
    }

    private void resume(PartitionView view, Runnable ifWanted) {
        if (shared.image().isWanted(idOf(view))) {
            ifWanted.run();
        } else {
            store.removeClosed(idOf(view));
        }
    }

    /** On a disk worker. A copy that is given up half-way does not take the place of the old log. */
    private void replace(PartitionView view, DataDirectory directory, long sizeBytes, String cause) throws IOException {
        TopicPartition name = view.topicPartition();
        Path current = directory.files().pathOf(name);
        DataDirectory holder = holderOf(name);
        if (holder != null && IncompleteCopy.isMarked(current)) {
            delete(directory, current, name);
        } else {
            if (holder != null) {
                delete(holder, holder.replaced().pathOf(name), name);
            }
            directory.replaced().add(name);
            oldLogs.put(name, new OldLog(directory, sizeBytes));
        }
        directory.removeClosedLog(idOf(view));
        directory.forgetHighWatermark(name);
        shared.placement().prefer(name, directory);
        shared.partitions().events().onCopyingAnew(name, cause);
    }

    /** On a disk worker. Of the old log and the new one, the one that ends later stays. */
    private void keepBetterLog(PartitionView view, DataDirectory holder) throws IOException {
        TopicPartition name = view.topicPartition();
        Path old = holder.replaced().pathOf(name);
        if (PartitionMetadata.match(old, view.topicId()) == PartitionMetadata.Match.OTHER) {
            delete(holder, old, name);
            return;
        }
        LogEnd oldEnd = LogEnd.read(old);
        DataDirectory directory = shared.directories().ofClosedLog(idOf(view));
        if (directory != null && Files.exists(directory.files().pathOf(name))) {
            Path current = directory.files().pathOf(name);
            if (LogEnd.read(current).compareTo(oldEnd) >= 0) {
                if (!IncompleteCopy.isMarked(old)) {
                    IncompleteCopy.unmark(current);
                }
                delete(holder, old, name);
                return;
            }
            keepAside(view, holder, current);
            delete(directory, current, name);
            directory.removeClosedLog(idOf(view));
        }
        holder.addClosedLog(idOf(view), new ClosedLog(oldEnd.offset(), 0, 0, 0, true, null));
        holder.checkpoints().writeAll();
        holder.caughtUpTimes().write(holder.partitions());
        holder.replaced().restore(name);
        LOG.warn(
                "{} has no whole leader to copy from, and goes back to its old log, which ends at {}",
                name,
                oldEnd.offset());
    }

    /** A full disk must not keep the old log from returning. */
    private static void keepAside(PartitionView view, DataDirectory holder, Path copy) {
        try {
            holder.aside().keep(idOf(view), "a copy that was given up for the old log", new AbandonedCopy(copy));
        } catch (IOException e) {
            LOG.warn("{} cannot keep its unfinished copy aside: {}", view.topicPartition(), e.toString());
        }
    }

    private void delete(DataDirectory directory, Path log, TopicPartition name) throws IOException {
        store.deleteLater(directory.files().rename(log, name, PartitionDirectory.Kind.DELETED), 0);
    }

    private static TopicIdPartition idOf(PartitionView view) {
        return new TopicIdPartition(view.topicId(), view.topicPartition());
    }
}
