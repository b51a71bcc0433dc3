package io.highwater.broker.replicas.recovery;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.partition.FollowerListener;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.LocalLog;
import io.highwater.replication.recovery.RecoveryAction;
import io.highwater.replication.recovery.ReplicaMetadata;
import io.highwater.replication.recovery.ReplicaRecovery;
import io.highwater.replication.recovery.ReplicaRecovery.State;
import io.highwater.storage.damage.Damage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the {@link ReplicaRecovery} of each replica here with events, metadata and time, and has its actions performed.
 * For the thread that applies images, unless said otherwise.
 */
public final class Recoveries {
    private static final Logger LOG = LoggerFactory.getLogger(Recoveries.class);
    private static final long TICK_MS = 100;

    private final ReplicaHost host;
    private final PartitionServices services;
    private final Executor applier;
    private final LogComparisons comparisons;
    private final RecoveryActions actions;
    private final Map<TopicIdPartition, RecoveringReplica> replicas = new ConcurrentHashMap<>();

    /** Those that need ticks. */
    private final Set<RecoveringReplica> busy = new LinkedHashSet<>();

    private boolean isTickSet;

    /** @param applier the thread that applies images */
    public Recoveries(
            ReplicaHost host,
            PartitionServices services,
            RecoveryServices recovery,
            LiveConfig config,
            Executor applier) {
        this.host = host;
        this.services = services;
        this.applier = applier;
        this.comparisons = new LogComparisons(recovery.peers(), services.membership(), services.clock());
        this.actions = new RecoveryActions(host, services, recovery, config, comparisons, this::stepAfter);
    }

    /** Any thread, before the replica's first role. See {@link ReplicaRecovery#onOpened}. */
    public void onOpened(Partition partition, boolean mayHaveLost, boolean isReplacement) {
        RecoveringReplica replica = replicaOf(idOf(partition));
        boolean hasOldLog = host.hasOldLog(partition.topicPartition());
        replica.tell(machine -> {
            replica.partition = partition;
            replica.awayFromOffset = -1;
            machine.onOldLog(hasOldLog);
            machine.onOpened(mayHaveLost, isReplacement);
        });
        partition.followerSide().setListener(new FollowerListener() {
            @Override
            public void onCaughtUp() {
                replica.awayFromOffset = -1;
                replica.tell(partition, ReplicaRecovery::onCaughtUp);
                if (isReplacement) {
                    stepAfter(replica, () -> {});
                }
            }

            @Override
            public void onLogRestarted() {
                replica.tell(partition, ReplicaRecovery::onLogRestarted);
            }

            @Override
            public void onAwayTooLong(long fetchOffset) {
                replica.awayFromOffset = fetchOffset;
                stepAfter(replica, () -> replica.tell(partition, ReplicaRecovery::onAwayTooLong));
            }
        });
    }

    /** Any thread. The log has new known damage. */
    public void onDamage(Partition partition) {
        RecoveringReplica replica = replicas.get(idOf(partition));
        if (replica != null) {
            long nowMs = services.clock().monotonicMs();
            stepAfter(replica, () -> replica.tell(partition, machine -> machine.onDamage(nowMs)));
        }
    }

    /** The log has failed, or could not be opened. Returns whether the replica hands over. */
    public boolean onFailed(PartitionView view, ReplicaRecovery.Failure failure) {
        RecoveringReplica replica = replicaOf(idOf(view));
        ReplicaMetadata metadata = host.describe(view);
        List<RecoveryAction> wanted = replica.decide(machine -> machine.onFailed(failure, metadata));
        wanted.forEach(action -> actions.perform(action, replica, view));
        return !wanted.isEmpty();
    }

    /** See {@link ReplicaRecovery#onFilesLost}. */
    public void onFilesLost(PartitionView view, long highWatermark, boolean isAfterCrash) {
        RecoveringReplica replica = replicaOf(idOf(view));
        replica.tell(machine -> machine.onFilesLost(highWatermark, isAfterCrash));
        stepAfter(replica, () -> {});
    }

    /** This broker should not have the replica any more. */
    public void forget(TopicIdPartition id) {
        RecoveringReplica replica = replicas.remove(id);
        if (replica != null) {
            busy.remove(replica);
            actions.endRepair(replica);
        }
    }

    /** Any thread. No checkpoint confirms the end of this log at the start, so it may have lost records. */
    public void onUnknownAtStart(Partition partition) {
        replicaOf(idOf(partition)).tell(ReplicaRecovery::onLogRestarted);
    }

    /**
     * Takes the steps that these metadata allow. To be called before a replica is opened or gets a role.
     *
     * @return whether the replica is stopped for an exchange of its log, so that nothing else is to be done with it
     */
    public boolean advance(PartitionView view) {
        RecoveringReplica replica = replicaOf(idOf(view));
        Partition found = host.find(view.topicPartition());
        Partition working = found == null || found.isGone() ? null : found;
        ReplicaMetadata metadata = host.describe(view);
        LocalLog log = working == null ? null : describe(working, view, stateOf(replica) == State.COMPARING);
        boolean hasOldLog = host.hasOldLog(view.topicPartition());
        long nowMs = services.clock().monotonicMs();
        List<RecoveryAction> wanted = replica.ask(machine -> {
            machine.onOldLog(hasOldLog);
            return machine.next(metadata, log, nowMs);
        });
        wanted.forEach(action -> actions.perform(action, replica, view));
        if (working != null && metadata.directory() == ReplicaMetadata.Directory.PRESENT) {
            actions.correctDirectory(replica, view);
        }

        State state = stateOf(replica);
        if (replica.ask(ReplicaRecovery::isBusy) || (hasOldLog && state == State.COPYING)) {
            busy.add(replica);
            setTick();
        } else {
            busy.remove(replica);
        }
        if (state == State.OFFLINE
                || (log != null
                        && !log.isDamaged()
                        && replica.awayFromOffset < 0
                        && state != State.VERIFYING
                        && !hasOldLog)) {
            actions.endRepair(replica);
        }
        return state == State.LEAVING || host.isBusy(view.topicPartition());
    }

    /** Whether the replica must neither lead nor fetch, although it is elected. */
    public boolean holdsBack(PartitionView view) {
        return replicaOf(idOf(view)).ask(ReplicaRecovery::holdsBack);
    }

    /** Any thread. See {@link ReplicaRecovery#mayLackRecords}. */
    public boolean mayLackRecords(Partition partition) {
        return mayLackRecords(idOf(partition));
    }

    /** The same for a log that may be closed. */
    public boolean mayLackRecords(TopicIdPartition id) {
        RecoveringReplica replica = replicas.get(id);
        return replica != null && replica.ask(ReplicaRecovery::mayLackRecords);
    }

    /** Any thread. See {@link ReplicaRecovery#takePossibleLoss}. */
    public boolean takePossibleLoss(Partition partition) {
        RecoveringReplica replica = replicas.get(idOf(partition));
        return replica != null && replica.ask(ReplicaRecovery::takePossibleLoss);
    }

    /** Any thread. Where a replica stands. */
    public State stateOf(TopicIdPartition id) {
        RecoveringReplica replica = replicas.get(id);
        return replica == null ? State.OFFLINE : stateOf(replica);
    }

    private static State stateOf(RecoveringReplica replica) {
        return replica.ask(ReplicaRecovery::state);
    }

    private static LocalLog describe(Partition partition, PartitionView view, boolean withExtent) {
        List<Damage> known = partition.log().damage().list();
        long damageEnd = -1;
        for (Damage damage : known) {
            damageEnd = damage.isEmpty() ? damageEnd : Math.max(damageEnd, damage.endOffset());
        }
        return new LocalLog(
                partition.logEndOffset(),
                partition.highWatermark(),
                damageEnd,
                !known.isEmpty(),
                withExtent ? partition.followerSide().extent(view.leaderEpoch()) : null);
    }

    /** Any thread. The applier runs the event, and then the replica's next step. */
    private void stepAfter(RecoveringReplica replica, Runnable event) {
        onApplier(() -> {
            event.run();
            step(replica);
        });
    }

    private void step(RecoveringReplica replica) {
        TopicPartition name = replica.id.topicPartition();
        PartitionView view = host.view(replica.id);
        if (view == null || host.isBusy(name)) {
            return;
        }
        boolean wasHeld = holdsBack(view);
        boolean wasLeaving = stateOf(replica) == State.LEAVING;
        if (advance(view) != wasLeaving || holdsBack(view) != wasHeld) {
            host.applyNewest(name);
        }
    }

    private void setTick() {
        if (!isTickSet) {
            isTickSet = true;
            services.disk().after(TICK_MS, "recovery of replicas", () -> onApplier(this::tick));
        }
    }

    private void tick() {
        isTickSet = false;
        for (RecoveringReplica replica : List.copyOf(busy)) {
            busy.remove(replica);
            try {
                step(replica);
            } catch (RuntimeException | AssertionError e) {
                LOG.error("[{}] A step of its recovery has failed, and is repeated", replica.id.topicPartition(), e);
                busy.add(replica);
                setTick();
            }
        }
        comparisons.ask();
    }

    private void onApplier(Runnable task) {
        try {
            applier.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The recovery of replicas ends, because the broker stops");
        }
    }

    private RecoveringReplica replicaOf(TopicIdPartition id) {
        return replicas.computeIfAbsent(id, none -> new RecoveringReplica(id, services.membership()));
    }

    private static TopicIdPartition idOf(Partition partition) {
        return new TopicIdPartition(partition.topicId(), partition.topicPartition());
    }

    private static TopicIdPartition idOf(PartitionView view) {
        return new TopicIdPartition(view.topicId(), view.topicPartition());
    }
}
