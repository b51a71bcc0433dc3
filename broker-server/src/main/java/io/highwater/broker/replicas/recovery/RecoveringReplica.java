package io.highwater.broker.replicas.recovery;

import io.highwater.broker.partition.Partition;
import io.highwater.replication.Membership;
import io.highwater.replication.recovery.RecoveryAction;
import io.highwater.replication.recovery.ReplicaRecovery;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** The state machine of one replica with its lock, and what the actions remember. The fields are the applier's. */
final class RecoveringReplica {
    final TopicIdPartition id;
    final DirectoryReports reports = new DirectoryReports();

    /** Null while the open log needs neither a repair nor a copy. */
    @Nullable
    ReplicaRepair repair;

    /** Where the leader had compacted what this replica lacks; -1 if it has not. Any thread. */
    volatile long awayFromOffset = -1;

    /** The last one that was opened. Any thread. */
    volatile @Nullable Partition partition;

    /** Guarded by this. No other lock is taken meanwhile. */
    private final ReplicaRecovery machine;

    RecoveringReplica(TopicIdPartition id, Membership brokers) {
        this.id = id;
        this.machine = new ReplicaRecovery(brokers);
    }

    /** Any thread. */
    synchronized void tell(Consumer<ReplicaRecovery> event) {
        event.accept(machine);
    }

    /** The same for an event of one log; it is dropped if another log has been opened since. */
    synchronized void tell(@Nullable Partition of, Consumer<ReplicaRecovery> event) {
        if (partition == of) {
            event.accept(machine);
        }
    }

    /** An event that the machine answers with what to do. Any thread. */
    synchronized List<RecoveryAction> decide(Function<ReplicaRecovery, List<RecoveryAction>> event) {
        return event.apply(machine);
    }

    /** Changes nothing. Any thread. */
    synchronized <T> T ask(Function<ReplicaRecovery, T> question) {
        return question.apply(machine);
    }
}
