package io.highwater.controlplane.quorum;

import io.highwater.controlplane.LeaderContact;
import io.highwater.scheduling.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.RaftUtil;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of Kafka's quorum client to other controllers. If a controller cannot be reached, the library gets
 * an error response, as it expects.
 */
public final class RaftChannel implements NetworkChannel {
    private static final long UNUSABLE_ANSWER_PAUSE_MS = 1_000;

    /** A fetch waits for half a second, and times out after a second at the earliest. */
    private static final long ENDED_WITHIN_MS = 950;

    private static final int NO_LEADER = -1;

    /** Gets notice of responses that the library cannot handle. Called on the network thread. */
    public interface Observer {
        /** A controller says that it belongs to another cluster. */
        void onForeignCluster();

        /** Whether the leader in a response has the id of this node, although this node cannot be leader. */
        boolean isImpossibleLeader(int leaderId);

        /** Another process is a controller with this node's id. */
        void onDuplicateController();
    }

    private final NodeClient client;
    private final ListenerName listenerName;
    private final ControlExecutor executor;
    private final Observer observer;
    private final ForgottenEpochs forgottenEpochs;
    private final EarlyElection earlyElection;
    private final CatchUp catchUp;
    private final AtomicInteger correlationId = new AtomicInteger();

    /** The last leader in a response that contained its address. */
    private volatile @Nullable Node namedLeader;

    private volatile @Nullable LeaderContact lastLeaderContact;

    private volatile UnaryOperator<Node> addressing = UnaryOperator.identity();

    /** @param earlyElection gets notice of whether the leader answers */
    RaftChannel(
            NodeClient client,
            ListenerName listenerName,
            ControlExecutor executor,
            Observer observer,
            ForgottenEpochs forgottenEpochs,
            EarlyElection earlyElection,
            CatchUp catchUp) {
        this.client = client;
        this.listenerName = listenerName;
        this.executor = executor;
        this.observer = observer;
        this.forgottenEpochs = forgottenEpochs;
        this.earlyElection = earlyElection;
        this.catchUp = catchUp;
    }

    @Override
    public int newCorrelationId() {
        return correlationId.getAndIncrement();
    }

    @Override
    public ListenerName listenerName() {
        return listenerName;
    }

    /** Sets where a node that the library names is called. */
    void addressBy(UnaryOperator<Node> rule) {
        addressing = rule;
    }

    Optional<String> lastRefusal() {
        return client.lastRefusal();
    }

    Optional<LeaderContact> lastLeaderContact() {
        return Optional.ofNullable(lastLeaderContact);
    }

    /** The address of a leader, if a Fetch response contained it. */
    Optional<Node> namedLeader(int id) {
        return Optional.ofNullable(namedLeader).filter(node -> node.id() == id);
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        Node named = request.destination();
        if (named == null) {
            return CompletableFuture.completedFuture(
                    inbound(request, unreachable(request, Errors.BROKER_NOT_AVAILABLE)));
        }
        Node peer = addressing.apply(named);
        return client.send(peer, MessageRequest.of(request.data()))
                .handle((response, failure) -> {
                    if (response != null && response.errorCounts().containsKey(Errors.INCONSISTENT_CLUSTER_ID)) {
                        observer.onForeignCluster();
                        return later(inbound(request, response.data()));
                    }
                    if (response != null && observer.isImpossibleLeader(leaderIn(response.data()))) {
                        observer.onDuplicateController();
                        return later(inbound(request, unreachable(request, Errors.BROKER_NOT_AVAILABLE)));
                    }
                    if (response != null && RefusingControllers.mayLackAcls(response)) {
                        // It has been logged. The library would log each attempt.
                        return CompletableFuture.completedFuture(
                                inbound(request, unreachable(request, Errors.BROKER_NOT_AVAILABLE)));
                    }
                    if (response != null && !forgottenEpochs.makeUsable(response.data())) {
                        return later(inbound(request, unreachable(request, Errors.BROKER_NOT_AVAILABLE)));
                    }
                    if (response != null && response.data() instanceof FetchResponseData fetched) {
                        remember(leaderIn(fetched), fetched.nodeEndpoints());
                        if (isFromLeader(fetched)) {
                            lastLeaderContact = new LeaderContact(peer.id(), Clock.SYSTEM.nanos(), false);
                            earlyElection.onFetched(peer);
                            catchUp.onFetched(peer.id(), highWatermarkIn(fetched), Clock.SYSTEM.nanos());
                        }
                    } else if (failure != null) {
                        noteEnd(peer);
                        earlyElection.onUnreachable(peer);
                    }
                    return CompletableFuture.completedFuture(inbound(
                            request, failure == null ? response.data() : unreachable(request, errorFor(failure))));
                })
                .thenCompose(answer -> answer);
    }

    private void noteEnd(Node peer) {
        LeaderContact last = lastLeaderContact;
        if (last != null && last.nodeId() == peer.id() && last.ageMs() < ENDED_WITHIN_MS) {
            lastLeaderContact = new LeaderContact(last.nodeId(), last.atNanos(), true);
        }
    }

    /** Delayed, because the library would ask again at once and log an error each time. */
    private CompletableFuture<RaftResponse.Inbound> later(RaftResponse.Inbound answer) {
        CompletableFuture<RaftResponse.Inbound> delayed = new CompletableFuture<>();
        executor.after(UNUSABLE_ANSWER_PAUSE_MS, () -> delayed.complete(answer));
        return delayed;
    }

    private void remember(int leaderId, FetchResponseData.NodeEndpointCollection endpoints) {
        FetchResponseData.NodeEndpoint leader = endpoints.find(leaderId);
        if (leader != null) {
            namedLeader = new Node(leaderId, leader.host(), leader.port());
        }
    }

    private static boolean isFromLeader(FetchResponseData fetched) {
        return fetched.errorCode() == Errors.NONE.code()
                && fetched.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.errorCode() == Errors.NONE.code());
    }

    private static long highWatermarkIn(FetchResponseData fetched) {
        return fetched.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(FetchResponseData.PartitionData::highWatermark)
                .findFirst()
                .orElse(-1);
    }

    private static int leaderIn(ApiMessage answer) {
        return answer instanceof FetchResponseData fetched
                ? fetched.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .mapToInt(partition -> partition.currentLeader().leaderId())
                        .findFirst()
                        .orElse(NO_LEADER)
                : NO_LEADER;
    }

    private static RaftResponse.Inbound inbound(RaftRequest.Outbound request, ApiMessage answer) {
        return new RaftResponse.Inbound(request.correlationId(), answer, request.destination());
    }

    private static ApiMessage unreachable(RaftRequest.Outbound request, Errors error) {
        return RaftUtil.errorResponse(ApiKeys.forId(request.data().apiKey()), error);
    }

    private static Errors errorFor(@Nullable Throwable failure) {
        return failure instanceof UnsupportedVersionException
                ? Errors.UNSUPPORTED_VERSION
                : Errors.BROKER_NOT_AVAILABLE;
    }

    @Override
    public void close() {
        client.close();
    }
}
