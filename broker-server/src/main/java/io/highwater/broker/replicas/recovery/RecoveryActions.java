package io.highwater.broker.replicas.recovery;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.InSyncReplicasProposal.Member;
import io.highwater.replication.recovery.CopyRules;
import io.highwater.replication.recovery.CopyRules.Verdict;
import io.highwater.replication.recovery.LogExtent;
import io.highwater.replication.recovery.RecoveryAction;
import io.highwater.replication.recovery.RepairRules;
import io.highwater.replication.recovery.ReplicaRecovery;
import io.highwater.storage.dir.AsideFiles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Performs each {@link RecoveryAction}, and decides nothing. For the thread that applies images. */
final class RecoveryActions {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryActions.class);

    private final ReplicaHost host;
    private final PartitionServices services;
    private final RecoveryServices recovery;
    private final LiveConfig config;
    private final LogComparisons comparisons;
    private final BiConsumer<RecoveringReplica, Runnable> stepAfter;

    /** @param stepAfter any thread; has this thread run an event, and then the replica's next step */
    RecoveryActions(
            ReplicaHost host,
            PartitionServices services,
            RecoveryServices recovery,
            LiveConfig config,
            LogComparisons comparisons,
            BiConsumer<RecoveringReplica, Runnable> stepAfter) {
        this.host = host;
        this.services = services;
        this.recovery = recovery;
        this.config = config;
        this.comparisons = comparisons;
        this.stepAfter = stepAfter;
    }

    void perform(RecoveryAction action, RecoveringReplica replica, PartitionView view) {
        List<Integer> brokers = action.brokers();
        Runnable step = switch (action.kind()) {
            case ASK_LOG_ENDS -> () -> brokers.forEach(brokerId -> comparisons.want(brokerId, view, replica));
            case ANNOUNCE_LEAD -> () -> announceLead(replica, brokers);
            case TAKE_INTO_ISR -> () -> takeIntoIsr(replica, view, brokers.get(0));
            case HAND_OVER -> () -> assign(replica, view, PartitionView.LOST_DIRECTORY);
            case REPORT_DIRECTORY ->
                () -> {
                    host.markComplete(view);
                    report(replica, view);
                };
            case STAND_IN -> () -> report(replica, view);
            case ASK_FOR_ELECTION -> () -> askForElection(replica, view);
            case REPAIR -> () -> repair(replica, view, false);
            case REPAIR_AND_SKIP -> () -> repair(replica, view, true);
            case VERIFY -> () -> verify(replica, brokers);
            case REPORT_WAIT ->
                () -> repairOf(replica).report(replica.ask(ReplicaRecovery::obstacle), replica.awayFromOffset);
            case STOP -> () -> host.stop(partitionOf(replica));
            case REPLACE_LOG ->
                () -> host.replaceLog(
                        view, partitionOf(replica), repairOf(replica).whyCopy(replica.awayFromOffset));
            case REOPEN -> () -> reopen(replica);
            case RESTORE_LOG -> () -> host.restoreLog(view);
            case DELETE_OLD_LOG -> () -> host.deleteOldLog(view.topicPartition());
        };
        step.run();
    }

    /** The log is whole, or closed. */
    void endRepair(RecoveringReplica replica) {
        ReplicaRepair ended = replica.repair;
        if (ended != null) {
            replica.repair = null;
            recovery.events().onEnded(ended.partition());
            recovery.onWhole().accept(ended.partition());
        }
    }

    /**
     * For an open log that the metadata have in one of this broker's directories. That can be the wrong one: a report from
     * before a move, or of an earlier process, may have arrived only now.
     */
    void correctDirectory(RecoveringReplica replica, PartitionView view) {
        if (!replica.reports.hasSent(view.partitionEpoch())) {
            report(replica, view);
        }
    }

    private void report(RecoveringReplica replica, PartitionView view) {
        Uuid actual = host.directoryIdOf(view);
        if (actual != null && replica.reports.isWrong(actual, view.directoryOf(services.nodeId()))) {
            assign(replica, view, actual);
        }
    }

    /** Any assignment makes the controller look for a leader. */
    private void askForElection(RecoveringReplica replica, PartitionView view) {
        assign(
                replica,
                view,
                Objects.requireNonNullElse(host.directoryIdOf(view), view.directoryOf(services.nodeId())));
    }

    private void assign(RecoveringReplica replica, PartitionView view, Uuid directory) {
        replica.reports.onSent(directory, view.partitionEpoch());
        services.controller().assignDirectory(view.topicId(), view.index(), directory);
    }

    private void announceLead(RecoveringReplica replica, List<Integer> silent) {
        LOG.atLevel(silent.isEmpty() ? Level.DEBUG : Level.WARN)
                .log(
                        "[{}] Broker {} is to lead, with the most complete log: it ends at offset {}{}",
                        replica.id.topicPartition(),
                        services.nodeId(),
                        partitionOf(replica).logEndOffset(),
                        silent.isEmpty() ? "" : "; brokers " + silent + " have not answered");
    }

    private void takeIntoIsr(RecoveringReplica replica, PartitionView view, int chosen) {
        Partition partition = replica.partition;
        LogExtent own = partition == null || partition.isGone()
                ? LogExtent.UNKNOWN
                : Objects.requireNonNullElse(partition.followerSide().extent(view.leaderEpoch()), LogExtent.UNKNOWN);
        LOG.warn(
                "[{}] Broker {} is to lead, with the most complete log: this one ends at {}, the others at {}",
                view.topicPartition(),
                chosen,
                own,
                replica.ask(ReplicaRecovery::logEnds));
        List<Member> members = Stream.of(services.nodeId(), chosen)
                .map(id -> new Member(id, services.membership().brokerEpoch(id)))
                .toList();
        var proposal = new InSyncReplicasProposal(
                view.leaderEpoch(),
                view.partitionEpoch(),
                members,
                InSyncReplicasProposal.Cause.CAUGHT_UP,
                List.of(),
                own.logEndOffset(),
                own.highWatermark());
        var unused = services.controller()
                .propose(view.topicId(), view.index(), proposal)
                .whenComplete((answer, failure) -> replica.tell(partition, ReplicaRecovery::onProposalEnded));
    }

    private void repair(RecoveringReplica replica, PartitionView view, boolean mayGiveUp) {
        ReplicaRepair repair = repairOf(replica);
        Partition partition = repair.partition();
        AsideFiles aside = host.asideOf(partition);
        recovery.repairs().execute(() -> {
            RepairRules.Outcome outcome = repair.attempt(peers(view.replicas(), partition), aside, mayGiveUp);
            stepAfter.accept(replica, () -> replica.tell(partition, machine -> machine.onRepairEnded(outcome)));
        });
    }

    private void verify(RecoveringReplica replica, List<Integer> brokers) {
        ReplicaRepair repair = repairOf(replica);
        Partition partition = repair.partition();
        // Without room it would read the other logs in vain. A copy that has begun needs no more.
        boolean isCopying = host.hasOldLog(partition.topicPartition());
        boolean hadRoom = isCopying || host.hasRoomToCopy(partition);
        recovery.verifications().execute(() -> {
            Map<Integer, Verdict> verdicts = hadRoom ? repair.verify(peers(brokers, partition)) : Map.of();
            stepAfter.accept(replica, () -> {
                boolean hasRoom = hadRoom && (isCopying || host.hasRoomToCopy(partition));
                replica.tell(partition, machine -> machine.onVerified(verdicts, hasRoom));
            });
        });
    }

    private void reopen(RecoveringReplica replica) {
        CopyRules.Obstacle obstacle = replica.ask(ReplicaRecovery::obstacle);
        LOG.warn(
                "[{}] Keeps its log: {}",
                replica.id.topicPartition(),
                obstacle == CopyRules.Obstacle.NONE
                        ? "the controller has not confirmed its hand-over"
                        : RepairReports.inWords(obstacle));
        host.reopen(partitionOf(replica));
    }

    private List<PeerLog> peers(List<Integer> brokers, Partition partition) {
        return brokers.stream()
                .filter(id -> id != services.nodeId())
                .map(id -> recovery.peers().log(id, partition))
                .toList();
    }

    private ReplicaRepair repairOf(RecoveringReplica replica) {
        Partition partition = partitionOf(replica);
        ReplicaRepair repair = replica.repair;
        if (repair == null || repair.partition() != partition) {
            endRepair(replica);
            repair = new ReplicaRepair(partition, config, recovery.events(), services.clock());
            replica.repair = repair;
        }
        return repair;
    }

    private static Partition partitionOf(RecoveringReplica replica) {
        return Objects.requireNonNull(replica.partition);
    }
}
