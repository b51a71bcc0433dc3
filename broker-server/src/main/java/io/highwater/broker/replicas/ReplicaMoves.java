package io.highwater.broker.replicas;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.Partition;
import io.highwater.storage.dir.PartitionDirectory.Kind;
import io.highwater.storage.log.LogCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves replicas from one log directory of this broker to another. Its batches are copied while the replica is in
 * use. Then the replica stops while the rest is copied; the clients of a leader wait for that, see {@link MovePauses}.
 * The old files stay until the copy is complete, so a crash loses nothing.
 *
 * <p>Any thread can start a move; {@code num.replica.alter.log.dirs.threads} do the copying, and other moves wait for
 * them. While the replica is stopped, {@link ReplicaWork} delays new metadata for it.
 */
final class ReplicaMoves {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMoves.class);

    /** With more left to copy, the replica does not stop yet, so that its clients wait for less. */
    private static final int MAX_REST_BYTES = 16 << 20;

    /** Without a throttle. Producers may be faster than the copy. */
    private static final int MAX_ROUNDS = 4;

    private final PartitionMap map;
    private final DataDirectories directories;
    private final DiskWorkers copiers;
    private final MoveThrottle throttle;
    private final ReplicaPlacement placement;
    private final ReplicaStore store;
    private final ReplicaReopening reopening;
    private final ReplicaWork work;
    private final Executor applier;
    private final MovePauses pauses;

    /** Guarded by this. */
    private final Map<TopicPartition, Move> moves = new HashMap<>();

    /** The moves whose replica has stopped for their last part. They cannot be cancelled. Guarded by this. */
    private final Map<TopicPartition, Move> finishing = new HashMap<>();

    /** The latest destination of each replica that is being opened again. Guarded by this. */
    private final Map<TopicPartition, Postponed> postponed = new HashMap<>();

    /** @param applier the thread that applies images */
    ReplicaMoves(
            ReplicaServices shared,
            ReplicaStore store,
            ReplicaReopening reopening,
            MovePauses pauses,
            Executor applier) {
        this.pauses = pauses;
        this.map = shared.map();
        this.directories = shared.directories();
        BrokerConfig config = shared.settings().config().current();
        this.copiers = new DiskWorkers(
                config.value("num.replica.alter.log.dirs.threads") instanceof Integer threads
                        ? Math.max(1, threads)
                        : config.logDirs().size(),
                Long.MAX_VALUE,
                shared.partitions().clock());
        this.throttle = new MoveThrottle(shared.settings().config());
        this.placement = shared.placement();
        this.store = store;
        this.reopening = reopening;
        this.work = shared.work();
        this.applier = applier;
    }

    /** One move. It ends when it is removed from the map. */
    private record Move(Partition partition, DataDirectory from, DataDirectory to, Path copyPath, LogCopy copy) {
        TopicPartition name() {
            return partition.topicPartition();
        }

        ArrivingReplica progress() {
            return new ArrivingReplica(
                    name(), copy.copiedBytes(), Math.max(0, partition.logEndOffset() - copy.copiedTo()));
        }
    }

    /** @param replica as it was before it stopped */
    private record Postponed(Partition replica, DataDirectory to) {}

    /**
     * Starts a move, and cancels an earlier one. A move to the current directory only cancels. The move of a replica that is being opened again starts when it is open.
     *
     * @return LOG_DIR_NOT_FOUND or KAFKA_STORAGE_ERROR if it cannot be; REPLICA_NOT_AVAILABLE or
     *     UNKNOWN_TOPIC_OR_PARTITION if the replica is not here, and will be created in that directory
     */
    Errors start(TopicPartition name, Path destination) {
        DataDirectory to = directories.at(destination);
        if (to == null) {
            return Errors.LOG_DIR_NOT_FOUND;
        }
        Errors error = map.lookup(name.topic(), name.partition()).error();
        if (!to.isOnline() || error == Errors.KAFKA_STORAGE_ERROR) {
            return Errors.KAFKA_STORAGE_ERROR;
        }
        try {
            if (startIfHere(name, to)) {
                placement.takePreferred(name);
                return Errors.NONE;
            }
        } catch (IOException e) {
            to.failed(e);
            return Errors.KAFKA_STORAGE_ERROR;
        }
        placement.prefer(name, to);
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION ? error : Errors.REPLICA_NOT_AVAILABLE;
    }

    /** The replicas that are being moved to a directory, or are about to be. */
    synchronized List<ArrivingReplica> arrivingIn(DataDirectory directory) {
        Map<TopicPartition, ArrivingReplica> arriving = new HashMap<>();
        postponed.forEach((name, wish) -> {
            if (wish.to() == directory) {
                arriving.put(name, new ArrivingReplica(name, 0, wish.replica().logEndOffset()));
            }
        });
        Stream.concat(finishing.values().stream(), moves.values().stream())
                .filter(move -> move.to() == directory)
                .forEach(move -> arriving.put(move.name(), move.progress()));
        return List.copyOf(arriving.values());
    }

    MovePauses pauses() {
        return pauses;
    }

    /** Cancels all moves, because the broker stops. */
    void end() {
        synchronized (this) {
            moves.values().forEach(this::discard);
            moves.clear();
            postponed.clear();
        }
        copiers.close();
    }

    /** Returns false if this broker has no such replica that works or is being opened again. */
    private synchronized boolean startIfHere(TopicPartition name, DataDirectory to) throws IOException {
        PartitionMap.Slot slot = map.slot(name);
        ReopeningReplica closed = slot == null ? null : slot.reopening();
        Partition partition = slot == null ? null : slot.partition();
        Partition known = closed == null ? partition : closed.stopped();
        if (known == null) {
            return false;
        }
        if (closed != null || finishing.containsKey(name)) {
            moves.remove(name);
            if (postponed.put(name, new Postponed(known, to)) == null && closed != null) {
                closed.ended().onComplete(ended -> resume(name));
            }
            return true;
        }
        DataDirectory from = directories.of(known);
        if (from == null || known.isGone()) {
            return map.slot(name) != slot && startIfHere(name, to); // it may have stopped just now
        }
        postponed.remove(name);
        start(known, from, to);
        return true;
    }

    private synchronized void resume(TopicPartition name) {
        Postponed wish = postponed.remove(name);
        if (wish != null) {
            startAgain(wish.replica(), wish.to());
        }
    }

    /** Starts a move that was accepted earlier, unless its replica is deleted or offline by now. */
    private void startAgain(Partition before, DataDirectory to) {
        TopicPartition name = before.topicPartition();
        try {
            if (map.view(before) == null || !to.isOnline() || !startIfHere(name, to)) {
                LOG.info("[{}] is no longer moved to {}", name, to);
            }
        } catch (IOException e) {
            LOG.error("[{}] is not moved: its copy in {} cannot be created", name, to, e);
        }
    }

    private synchronized void start(Partition partition, DataDirectory from, DataDirectory to) throws IOException {
        TopicPartition name = partition.topicPartition();
        Move former = moves.get(name);
        if (former != null && former.partition() == partition && former.to() == to) {
            return;
        }
        if (former != null) {
            moves.remove(name);
            LOG.info("[{}] is no longer moved to {}", name, former.to());
        }
        if (from == to) {
            return;
        }
        Path copyPath = to.files().createFutureDirectory(name);
        Move move = new Move(partition, from, to, copyPath, new LogCopy(partition.log(), copyPath));
        moves.put(name, move);
        LOG.info("[{}] is being moved from {} to {}", name, from, to);
        var unused = copiers.run(() -> copyFull(move)).onFailure(cause -> giveUp(move, cause));
    }

    private synchronized boolean isOver(Move move) {
        return !move.equals(moves.get(move.name()));
    }

    /** Ends a move. Returns false if it was over, or if its replica has stopped: then it begins anew once that is open. */
    private synchronized boolean end(Move move) {
        if (!moves.remove(move.name(), move)) {
            return false;
        }
        if (map.find(move.name()) != move.partition() || move.partition().isGone()) {
            startAgain(move.partition(), move.to());
            return false;
        }
        return true;
    }

    private synchronized boolean beginFinish(Move move) {
        boolean isDue = end(move);
        if (isDue) {
            finishing.put(move.name(), move);
        }
        return isDue;
    }

    private synchronized void onFinished(Move move) {
        finishing.remove(move.name(), move);
        resume(move.name());
    }

    private void copyFull(Move move) throws IOException {
        BooleanSupplier stop = () -> isOver(move) || move.partition().isGone();
        // The rest is copied at full speed, so it must be no more than the throttle allows in a second.
        int rounds = 0; // at the present rate
        long restBytes;
        do {
            long before = throttle.bytesPerSecond();
            move.copy().catchUp(bytes -> throttle.await(bytes, stop));
            long rate = throttle.bytesPerSecond();
            rounds = rate == before ? rounds + 1 : 0;
            restBytes = rounds < MAX_ROUNDS ? Math.min(MAX_REST_BYTES, rate) : rate;
        } while (!stop.getAsBoolean() && move.copy().missingBytes() > restBytes);
        if (isOver(move)) {
            discard(move);
        } else if (move.partition().role().leading()) {
            MovePauses.Pause pause = pauses.begin(move.partition());
            pause.drained().join();
            finishLater(move, () -> pauses.end(pause));
        } else {
            finishLater(move, () -> {});
        }
    }

    /** Calls {@code then} in any case, when the replica has its role again or cannot get it. */
    private void finishLater(Move move, Runnable then) {
        try {
            applier.execute(() -> {
                try {
                    finish(move);
                } finally {
                    work.ended(move.name()).onComplete(ended -> then.run());
                }
            });
        } catch (RejectedExecutionException e) {
            discard(move);
            then.run();
        }
    }

    private void giveUp(Move move, Throwable cause) {
        boolean wasRunning = end(move);
        discard(move);
        if (wasRunning) {
            LOG.error("[{}] stays in {}: the copy in {} failed", move.name(), move.from(), move.to(), cause);
        }
    }

    /** The applier's. */
    private void finish(Move move) {
        if (!beginFinish(move)) {
            discard(move);
            return;
        }
        try {
            reopening.reopen(
                    "move", move.partition(), move.from(), known -> place(move, known) ? move.to() : move.from());
        } finally {
            work.ended(move.name()).onComplete(ended -> onFinished(move));
        }
    }

    /**
     * Renames the complete copy and the old files; false if the replica stays where it was. If that fails, it is not
     * clear which disk has failed. The next use of the disks will show it.
     */
    private boolean place(Move move, ClosedLog known) {
        Partition partition = move.partition();
        TopicIdPartition replica = new TopicIdPartition(partition.topicId(), move.name());
        if (!known.clean()) {
            LOG.warn("[{}] stays in {}", move.name(), move.from());
            discard(move);
            return false;
        }
        try {
            move.copy().complete();
            // After a crash, the next start needs the log start offset and the high watermark in the checkpoints of the
            // new directory.
            move.to().addClosedLog(replica, known);
            move.to().checkpoints().writeAll();
            if (!move.to().isOnline()) {
                throw new IOException(move.to() + " has failed");
            }
            move.to().files().promote(move.copyPath(), move.name());
        } catch (IOException e) {
            LOG.error("[{}] stays in {}: the copy in {} failed", move.name(), move.from(), move.to(), e);
            move.to().removeClosedLog(replica);
            discard(move);
            return false;
        }
        try {
            Path old = move.from().files().rename(partition.log().directory(), move.name(), Kind.DELETED);
            store.deleteLater(old, partition.log().settings().retention().fileDeleteDelayMs());
        } catch (IOException e) {
            move.from().failed(e);
        }
        move.from().removeClosedLog(replica);
        return true;
    }

    /** Deletes the copy, unless the original may be lost. */
    private void discard(Move move) {
        store.discardCopy(move.partition(), move.to(), move.copyPath());
    }
}
