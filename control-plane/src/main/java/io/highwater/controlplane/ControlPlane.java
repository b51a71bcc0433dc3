package io.highwater.controlplane;

import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.Credentials;
import io.highwater.controlplane.access.SecurityMetadata;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * What a node asks of the metadata quorum and its controller. {@code broker.boot} uses it in this order: open the
 * CONTROLLER listener, {@link #start}, {@link BrokerLifecycle#register}, load the logs when it has caught up, open the
 * listeners for clients, {@link BrokerLifecycle#readyToUnfence}. And back: {@link
 * BrokerLifecycle#beginControlledShutdown}, {@link #leaveQuorum}, close the CONTROLLER listener, {@link #close}.
 *
 * <p>All methods but {@code start}, {@code leaveQuorum}, {@code awaitCurrentImage} and {@code close}
 * may be called from any thread and return at
 * once. Stages complete on threads of the control plane: a callback must be short or hop.
 */
public interface ControlPlane extends AutoCloseable {
    /**
     * Opens the metadata log, recovers it, and starts the quorum's client and, by role, the controller. Blocks for as
     * long as the log needs; not for a leader to be elected.
     *
     * @throws ControlPlaneException if the log cannot be opened
     */
    void start();

    /** In place of {@link #start}: creates the same parts, but does not join the quorum, and so calls no other node. */
    void dryRun();

    /**
     * The latest metadata; {@link ClusterImage#empty()} until the node has caught up with the metadata log. Never
     * waits.
     */
    ClusterImage image();

    /** The feature levels of an image, and {@code kraft.version}, which the quorum keeps. */
    default Map<String, Short> finalizedFeatures(ClusterImage image) {
        return image.finalizedFeatures();
    }

    /**
     * Adds a listener. Its first change comes when the node has caught up, and contains everything.
     *
     * @return completes after that first call
     */
    CompletionStage<Void> listen(ImageListener listener);

    /** How far this node is in the metadata log. */
    MetadataProgress progress();

    /** Why this node has not caught up with a leader of the quorum, as a sentence about "it"; null if it has. */
    @Nullable
    String whyBehind();

    /** The active controller as far as this node knows. */
    OptionalInt controllerId();

    /** The same, but {@link QuorumState#NONE} if that controller has stopped answering this node. */
    default int activeController() {
        return controllerId().orElse(QuorumState.NONE);
    }

    /** Whether this node is a voter without which the others have no majority. */
    default boolean isNeededForQuorum() {
        return false;
    }

    /** Asks the voters whether they are there. Takes at most two seconds, and never fails. */
    default CompletionStage<QuorumState> quorumState() {
        return CompletableFuture.completedFuture(new QuorumState(activeController(), List.of()));
    }

    /**
     * Whether this node is the active controller, as far as it knows. After a network failure another one may be
     * active.
     */
    boolean isActiveController();

    /** Lets another voter become the active controller, if this node is that, and there is one. Does not wait. */
    void resign();

    /** Empty if this node has never followed another controller. */
    Optional<LeaderContact> lastLeaderContact();

    /**
     * Answers a request that came in on the CONTROLLER listener, for every API that {@code ControllerListener} of Kafka
     * 4.4 has, except DescribeConfigs. Requests that arrive before {@link #start} has finished wait for it. Records in
     * responses are in memory.
     *
     * @return the response; fails only if the connection must be closed, because the envelope or the API is invalid
     *     here
     */
    CompletionStage<ApiMessage> handleControllerRequest(RequestHeader header, ApiMessage body, Caller caller);

    /**
     * Fences a broker before its session times out: other brokers lead its partitions, and it leaves the in-sync
     * replicas. Works only if the controller of this node is active, and the broker has not registered again. The
     * session begins anew, see {@link #endSession}. If the broker is alive after all, its next heartbeat unfences it.
     *
     * @param brokerEpoch of the registration
     * @return completes when the change is in the metadata log; fails if the controller refuses, or if this node has
     *     none
     */
    CompletionStage<Void> fence(int brokerId, long brokerEpoch);

    /**
     * Ends the session of a registration, so that a new process can register at once. Does nothing unless the
     * controller of this node is active.
     */
    void endSession(int brokerId, long brokerEpoch);

    /**
     * Elects the preferred leaders of these partitions, where they are in sync.
     *
     * @return completes when the controller of this node has decided; fails if it is not the active one
     */
    CompletionStage<Void> electPreferred(List<TopicPartition> partitions);

    /**
     * Sends a client's request to the active controller, inside an Envelope. If another controller becomes active, it
     * sends the request again.
     *
     * @param header the client's own header
     * @param body the request
     * @param caller on whose behalf
     * @return the controller's response; a response with REQUEST_TIMED_OUT if there is no active controller for {@code
     *     request.timeout.ms}. Fails if the controller does not know this version of the API.
     */
    CompletionStage<ApiMessage> forward(RequestHeader header, ApiMessage body, Caller caller);

    /**
     * Sends a request of this broker itself to the active controller. If another controller becomes active, it sends
     * the request again.
     *
     * @return the response; fails if no controller answers within {@code request.timeout.ms}
     */
    CompletionStage<ApiMessage> ask(ApiMessage request);

    /**
     * An image with all that the active controller has committed by now. Blocks.
     *
     * @throws IOException if no controller says how much that is, or this node does not get there within the time
     */
    default ClusterImage awaitCurrentImage(long timeoutMs) throws IOException {
        return CurrentImage.await(this, timeoutMs);
    }

    /** The last offset of the metadata log that the active controller has committed by now. Fails if it does not say. */
    default CompletionStage<Long> committedOffset() {
        return CurrentImage.committedOffset(this);
    }

    /** Decides what clients may do. Also for the handlers of the broker. */
    Authorizer authorizer();

    /** The plugins that want dynamic settings. */
    default List<Reconfigurable> reconfigurablePlugins() {
        return List.of();
    }

    /** What this node knows about ACLs, SCRAM users and delegation tokens. */
    SecurityMetadata securityMetadata();

    /** What clients can log in with. The caches are always the same, and follow the metadata log. */
    Credentials credentials();

    /**
     * The metrics of Kafka's library: of the quorum, and on controllers of the controller. Slow.
     */
    default Collection<Measurement> measurements() {
        return List.of();
    }

    /** The registration of this broker. Throws {@link IllegalStateException} on a node that is no broker. */
    BrokerLifecycle lifecycle();

    /** Asks the controller for a block of producer ids, again and again until there is a response. */
    CompletionStage<ProducerIdBlock> allocateProducerIds();

    /**
     * Proposes new in-sync replicas. Proposals are sent in batches, one request at a time, and repeated until a
     * controller answers.
     *
     * @return the controller's answer for this partition; OPERATION_NOT_ATTEMPTED at once if a proposal for it is still
     *     waiting. Fails with {@link ControlPlaneException} when the control plane closes.
     */
    CompletionStage<InSyncReplicasAnswer> alterPartition(IsrChangeRequest proposal);

    /**
     * Tells the controller in which directory this broker holds a replica. Assignments are sent in batches, and
     * repeated until the controller has accepted them. A later one for the same replica replaces an earlier one that
     * was not sent yet.
     *
     * @return completes when the controller has accepted it, or the partition is deleted
     */
    CompletionStage<Void> assignReplicaToDirectory(Uuid topicId, int partition, Uuid directoryId);

    /**
     * Keeps a replica in the LOST directory until {@link #releaseReplica}. Other assignments of it wait meanwhile.
     *
     * @return as of {@link #assignReplicaToDirectory}
     */
    CompletionStage<Void> holdReplica(Uuid topicId, int partition);

    /** Ends {@link #holdReplica}, and sends the last assignment that has waited, if there is one. */
    void releaseReplica(Uuid topicId, int partition);

    /**
     * Uses the certificates that the files have now for new connections to controllers. Reads files.
     *
     * @param listenerSettings those of the controller listener, without its prefix
     * @throws RuntimeException if they cannot be used; the old ones remain
     */
    void renewCertificates(Map<String, ?> listenerSettings);

    /**
     * First step of the shutdown: resigns if it is the active controller, and leaves the quorum. The CONTROLLER
     * listener must still be open, so that the others can ask. Blocks for at most two seconds.
     */
    void leaveQuorum();

    /**
     * Like {@link #leaveQuorum}, but the others are not informed, as if the process had died.
     */
    void abandonQuorum();

    /**
     * Last step: stops all threads and closes all files. Requests without a response fail. Blocks. Idempotent.
     */
    @Override
    void close();
}
