package io.highwater.broker.partition;

import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.replication.InSyncReplicasProposal;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;

/** The requests of partitions to the controller. Responses come on any thread. */
public interface ControllerRequests {
    /** Proposes other in-sync replicas. Repeated until a controller answers. */
    CompletionStage<InSyncReplicasAnswer> propose(Uuid topicId, int index, InSyncReplicasProposal proposal);

    /** Tells the controller which log directory a replica is in. */
    void assignDirectory(Uuid topicId, int index, Uuid directoryId);

    /** Reports a failed log directory, so that other brokers lead its partitions. */
    void directoryFailed(Uuid directoryId);
}
