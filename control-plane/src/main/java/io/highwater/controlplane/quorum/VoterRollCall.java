package io.highwater.controlplane.quorum;

import io.highwater.controlplane.QuorumState;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.Errors;

/** Asks each voter whether it is there, with a fetch that changes nothing. Connects on the first call. Any thread. */
public final class VoterRollCall implements AutoCloseable {
    private static final int ANSWER_MS = 2_000;

    private final QuorumNode quorum;
    private final NodeClient client;
    private final String clusterId;

    /** Those who ask meanwhile share it. Guarded by this. */
    private CompletableFuture<List<QuorumState.Voter>> running = CompletableFuture.completedFuture(List.of());

    /** Calls nobody yet. */
    public VoterRollCall(QuorumNode quorum, NodeClients clients, String clusterId) {
        this.quorum = quorum;
        this.client = clients.quietClient("roll-call", ANSWER_MS);
        this.clusterId = clusterId;
    }

    /** Never fails, and takes at most {@link #ANSWER_MS}. */
    public synchronized CompletionStage<QuorumState> call() {
        if (running.isDone()) {
            List<CompletableFuture<QuorumState.Voter>> asked =
                    quorum.voterIds().stream().sorted().map(this::ask).toList();
            running = CompletableFuture.allOf(asked.toArray(new CompletableFuture<?>[0]))
                    .thenApply(
                            done -> asked.stream().map(CompletableFuture::join).toList());
        }
        return running.thenApply(voters -> new QuorumState(quorum.activeController(), voters));
    }

    private CompletableFuture<QuorumState.Voter> ask(int id) {
        Optional<Node> voter = quorum.voter(id);
        if (id == quorum.nodeId() || voter.isEmpty()) {
            return CompletableFuture.completedFuture(new QuorumState.Voter(id, id == quorum.nodeId()));
        }
        return Clock.SYSTEM.completeOnTimeout(
                client.send(voter.get(), MessageRequest.of(QuorumInquiry.emptyFetch(clusterId, 0)))
                        .handle((response, failure) -> new QuorumState.Voter(
                                id,
                                response != null && !response.errorCounts().containsKey(Errors.INCONSISTENT_CLUSTER_ID),
                                failure instanceof SaslAuthenticationException))
                        .toCompletableFuture(),
                new QuorumState.Voter(id, false),
                ANSWER_MS);
    }

    @Override
    public void close() {
        client.close();
    }
}
