package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.recopy.RecopyOutcome;
import io.highwater.broker.recopy.RecopyRules;
import io.highwater.controlplane.PartitionView;
import io.highwater.storage.dir.DiskSpace;
import io.highwater.storage.dir.PartitionDirectory;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.dir.ReplacedLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies replicas anew. A replica stops and hands over; its log moves to the {@link ReplacedLogs}; an
 * {@link IncompleteCopy} follows the leader; when that is in sync, the old log is deleted. If the replica has to lead
 * before, it gets the old log back. After a crash, the metadata and the files tell which step is next. For the thread
 * that applies images.
 */
final class ReplicaRecopying {
    /** If the controller has not confirmed the hand-over after this time, the replica continues with its log. */
    static final long HAND_OVER_MAX_MS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecopying.class);

    private final ReplicaServices shared;
    private final PartitionServices services;
    private final ReplicaStore store;
    private final ReplicaReopening reopening;
    private final Consumer<TopicPartition> applyNewest;

    /** Those that this process has begun, until they are complete. */
    private final Map<TopicPartition, Copy> copies = new HashMap<>();

    /** Those whose lack of room has been logged. */
    private final Set<TopicPartition> withoutRoom = new HashSet<>();

    private record Copy(Partition old, DataDirectory directory, long sizeBytes, String cause, long sinceMs) {}

    private interface FileChange {
        void run() throws IOException;
    }

    /** @param applyNewest brings a replica to the latest metadata */
    ReplicaRecopying(
            ReplicaServices shared,
            ReplicaStore store,
            ReplicaReopening reopening,
            Consumer<TopicPartition> applyNewest) {
        this.shared = shared;
        this.services = shared.partitions();
        this.store = store;
        this.reopening = reopening;
        this.applyNewest = applyNewest;
    }

    /** See {@link Partitions#copyAnew}. */
    RecopyOutcome begin(Partition partition, String cause) throws IOException {
        TopicPartition name = partition.topicPartition();
        PartitionView view = shared.image().wanted(name);
        DataDirectory directory = shared.directories().of(partition);
        if (view == null || directory == null || partition.isGone()) {
            return RecopyOutcome.NOT_HERE;
        }
        if (!RecopyRules.hasSource(view, services.nodeId())) {
            return RecopyOutcome.NO_OTHER_IN_SYNC;
        }
        long sizeBytes = partition.log().sizeBytes();
        if (!hasRoom(partition)) {
            if (withoutRoom.add(name)) {
                LOG.warn(
                        "{} waits for {} free bytes in {} to copy its log anew: {}", name, sizeBytes, directory, cause);
            }
            return RecopyOutcome.NO_ROOM;
        }
        withoutRoom.remove(name);
        copies.put(
                name,
                new Copy(
                        partition, directory, sizeBytes, cause, services.clock().monotonicMs()));
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER); // or its next fetch would bring it back into the ISR
        applyNewest.accept(name);
        return RecopyOutcome.STARTED;
    }

    /** Whether a copy of the log fits into its directory, beside those that have begun. */
    boolean hasRoom(Partition partition) throws IOException {
        DataDirectory directory = shared.directories().of(partition);
        long promisedBytes = copies.values().stream()
                .filter(copy -> copy.directory == directory
                        && !copy.old.topicPartition().equals(partition.topicPartition()))
                .mapToLong(Copy::sizeBytes)
                .sum();
        return directory != null
                && RecopyRules.fits(
                        partition.log().sizeBytes() + promisedBytes,
                        DiskSpace.of(directory.files().path()));
    }

    /** Takes the next step that the metadata allow. Returns true if nothing else is to be done with the replica. */
    boolean advance(PartitionView view, @Nullable Partition partition) {
        TopicPartition name = view.topicPartition();
        Copy copy = copies.get(name);
        if (copy != null && copy.old == partition) {
            handOver(view, copy);
            return true;
        }
        DataDirectory holder =
                shared.placement().isLastResort(view) ? shared.directories().ofReplacedLog(name) : null;
        if (holder != null) {
            copies.remove(name);
            changeFiles(view, partition, holder, () -> keepBetterLog(view, holder));
        }
        return holder != null;
    }

    /** A replica was created. If it is a new copy, a late fetch of the old log may put it into the ISR too early. */
    void onCreated(Partition created) {
        if (copies.containsKey(created.topicPartition())
                && IncompleteCopy.isMarked(created.log().directory())) {
            created.followerSide().setMayLackRecords(true);
        }
    }

    /** Whether this is a new copy that has not caught up, whatever the metadata say. */
    boolean isBehind(Partition partition) {
        return copies.containsKey(partition.topicPartition())
                && partition.followerSide().mayLackRecords();
    }

    /** Called regularly: ends waits, and deletes the old logs that are needed no more. */
    void look() {
        List.copyOf(copies.keySet()).forEach(applyNewest);
        copies.entrySet()
                .removeIf(copy -> shared.map().find(copy.getKey()) != copy.getValue().old && isOver(copy.getKey()));
        withoutRoom.removeIf(this::isOver);
        for (DataDirectory directory : shared.directories().all()) {
            try {
                for (TopicPartition name :
                        directory.isOnline() ? directory.replaced().partitions() : List.<TopicPartition>of()) {
                    if (isOver(name)) {
                        delete(directory, directory.replaced().pathOf(name), name);
                        LOG.info("{} needs its old log no more; it is deleted", name);
                    } else if (!copies.containsKey(name)) {
                        applyNewest.accept(name); // the topic may allow an unclean election now
                    }
                }
            } catch (IOException e) {
                directory.failed(e);
            }
        }
    }

    private boolean isOver(TopicPartition name) {
        PartitionView view = shared.image().wanted(name);
        // A log without metadata is kept if they were lost, and then its old one is too.
        return !shared.work().isUnderWay(name)
                && (view == null
                        ? shared.directories().all().stream()
                                .noneMatch(directory ->
                                        Files.exists(directory.files().pathOf(name)))
                        : RecopyRules.isComplete(view, services.nodeId()));
    }

    private void handOver(PartitionView view, Copy copy) {
        boolean isLate = services.clock().monotonicMs() - copy.sinceMs >= HAND_OVER_MAX_MS;
        if (!copy.directory.isOnline()) {
            copies.remove(view.topicPartition());
        } else if (RecopyRules.mayEmpty(view, services.nodeId())) {
            changeFiles(view, copy.old, copy.directory, () -> replace(view, copy));
        } else if (isLate || !RecopyRules.hasSource(view, services.nodeId())) {
            LOG.warn(
                    "{} keeps its log: {}",
                    view.topicPartition(),
                    isLate ? "the controller has not confirmed its hand-over" : "no other replica is in sync any more");
            copies.remove(view.topicPartition());
            reopening.reopen("reopening", copy.old, copy.directory, known -> copy.directory);
        } else {
            services.controller().assignDirectory(view.topicId(), view.index(), ReplicaPlacement.LOST);
        }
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
    private void replace(PartitionView view, Copy copy) throws IOException {
        TopicPartition name = view.topicPartition();
        Path current = copy.directory.files().pathOf(name);
        DataDirectory holder = shared.directories().ofReplacedLog(name);
        if (holder != null && IncompleteCopy.isMarked(current)) {
            delete(copy.directory, current, name);
        } else {
            if (holder != null) {
                delete(holder, holder.replaced().pathOf(name), name);
            }
            copy.directory.replaced().add(name);
        }
        copy.directory.removeClosedLog(idOf(view));
        copy.directory.forgetHighWatermark(name);
        shared.placement().prefer(name, copy.directory);
        services.events().onCopyingAnew(name, copy.cause);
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
            delete(directory, current, name);
            directory.removeClosedLog(idOf(view));
        }
        holder.addClosedLog(idOf(view), new ClosedLog(oldEnd.offset(), 0, 0, 0, true, null));
        holder.checkpoints().writeAll();
        holder.caughtUpTimes().write(holder.partitions());
        holder.replaced().restore(name);
        LOG.warn(
                "{} has no leader to copy from, and goes back to its old log, which ends at {}", name, oldEnd.offset());
    }

    private void delete(DataDirectory directory, Path log, TopicPartition name) throws IOException {
        store.deleteLater(directory.files().rename(log, name, PartitionDirectory.Kind.DELETED), 0);
    }

    private static TopicIdPartition idOf(PartitionView view) {
        return new TopicIdPartition(view.topicId(), view.topicPartition());
    }
}
