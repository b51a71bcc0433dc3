package io.highwater.broker.api;

import io.highwater.controlplane.BrokerLifecycle;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.IsrChangeRequest;
import io.highwater.controlplane.LeaderContact;
import io.highwater.controlplane.MetadataProgress;
import io.highwater.controlplane.ProducerIdBlock;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.Credentials;
import io.highwater.controlplane.access.SecurityMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.jspecify.annotations.Nullable;

/** A control plane with a given image, whose controller answers what the test says. */
public final class FakeControlPlane implements ControlPlane {
    /** What was forwarded, in order. */
    public final List<ApiMessage> forwarded = new ArrayList<>();

    /** On whose behalf. */
    public final List<Caller> callers = new ArrayList<>();

    /** The image. */
    public volatile ClusterImage image;

    /** The controller's answer to the next request; completes when the test says. */
    public CompletableFuture<ApiMessage> answer = new CompletableFuture<>();

    /** Whether this node is the active controller. */
    public volatile boolean activeController;

    /** The brokers that were fenced before their session had timed out. */
    public final Set<Integer> fenced = ConcurrentHashMap.newKeySet();

    /** The partitions that were handed over, in order. */
    public final List<Integer> held = new ArrayList<>();

    /** What the controller says that it has committed. */
    public CompletableFuture<Long> committed = CompletableFuture.completedFuture(-1L);

    /** Which voters answer. */
    public List<QuorumState.Voter> voters = List.of();

    /** Starts with that image. */
    public FakeControlPlane(ClusterImage image) {
        this.image = image;
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public MetadataProgress progress() {
        return new MetadataProgress(image.offset(), image.offset());
    }

    @Override
    public CompletionStage<ApiMessage> forward(RequestHeader header, ApiMessage body, Caller caller) {
        forwarded.add(body);
        callers.add(caller);
        return answer;
    }

    @Override
    public CompletionStage<ApiMessage> ask(ApiMessage request) {
        return answer;
    }

    @Override
    public CompletionStage<Long> committedOffset() {
        return committed;
    }

    @Override
    public CompletionStage<QuorumState> quorumState() {
        return CompletableFuture.completedFuture(new QuorumState(activeController(), voters));
    }

    @Override
    public Authorizer authorizer() {
        return Authorizer.ALLOWS_EVERYTHING;
    }

    @Override
    public SecurityMetadata securityMetadata() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Credentials credentials() {
        return new Credentials(new CredentialCache(), new DelegationTokenCache(List.of()));
    }

    @Override
    public void dryRun() {
        start();
    }

    @Override
    public void start() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> listen(ImageListener listener) {
        throw new UnsupportedOperationException();
    }

    @Override
    public OptionalInt controllerId() {
        return OptionalInt.empty();
    }

    @Override
    public @Nullable String whyBehind() {
        return null;
    }

    @Override
    public Optional<LeaderContact> lastLeaderContact() {
        return Optional.empty();
    }

    @Override
    public void resign() {}

    @Override
    public boolean isActiveController() {
        return activeController;
    }

    @Override
    public CompletionStage<ApiMessage> handleControllerRequest(RequestHeader header, ApiMessage body, Caller caller) {
        return answer;
    }

    @Override
    public void endSession(int brokerId, long brokerEpoch) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> fence(int brokerId, long brokerEpoch) {
        fenced.add(brokerId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public BrokerLifecycle lifecycle() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<InSyncReplicasAnswer> alterPartition(IsrChangeRequest proposal) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> holdReplica(Uuid topicId, int partition) {
        held.add(partition);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void releaseReplica(Uuid topicId, int partition) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> electPreferred(List<TopicPartition> partitions) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> assignReplicaToDirectory(Uuid topicId, int partition, Uuid directoryId) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void leaveQuorum() {}

    @Override
    public void abandonQuorum() {}

    @Override
    public void close() {}

    @Override
    public void renewCertificates(Map<String, ?> listenerSettings) {}
}
