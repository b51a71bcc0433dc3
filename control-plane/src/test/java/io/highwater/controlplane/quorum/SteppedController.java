package io.highwater.controlplane.quorum;

import io.highwater.controlplane.NodeSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.SteppedClients;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.SnapshotReader;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link QuorumNode} has of the library and of files, without its thread, sockets and clock. A start finds no
 * leader to copy from, so it is refused if it distrusts the files.
 */
final class SteppedController implements NetworkChannel, RaftClient.Listener<ApiMessageAndVersion> {
    static final String CLUSTER_ID = "U3RlcHBlZENvbnRyb2xsZQ";
    static final ListenerName LISTENER = new ListenerName("CONTROLLER");

    /** A request goes to the controller whose id is its port, less this. */
    static final int PORT_BASE = 9000;

    private final int id;
    private final Path directory;
    private final SteppedClock clock;
    private final IntFunction<@Nullable SteppedController> peers;
    private final MetadataLog log;
    private final ElectionTimeouts timeouts;
    private final Metrics metrics = new Metrics();
    private final SteppedClients.Inbox inbox = new SteppedClients.Inbox();
    private final KafkaRaftClient<ApiMessageAndVersion> client;
    private final ForgottenEpochs forgottenEpochs;
    private final List<Runnable> disconnects = new ArrayList<>();
    private final List<String> committed = new ArrayList<>();
    private int requests;
    private @Nullable StoredFiles left;

    SteppedController(
            NodeSettings settings, ReplicaKey key, SteppedClock clock, IntFunction<@Nullable SteppedController> peers) {
        this.id = key.id();
        this.directory = logOf(settings);
        this.clock = clock;
        this.peers = peers;
        StaticConfig config = new StaticConfig(settings.properties());
        this.log = new MetadataLog(
                settings, directory, config, new MetadataLogRepair(directory, true, true, Optional::empty));
        this.timeouts = new ElectionTimeouts(config.quorum().electionTimeoutMs());
        this.client = SteppedClients.create(
                key,
                CLUSTER_ID,
                this,
                inbox,
                log.log(),
                new BatchMemory(),
                clock,
                config.quorumBootstrapServers(),
                Endpoints.fromInetSocketAddresses(
                        Map.of(LISTENER, InetSocketAddress.createUnresolved("localhost", PORT_BASE + id))),
                timeouts,
                config.quorum());
        this.forgottenEpochs = new ForgottenEpochs(id, client::leaderAndEpoch);
        client.initialize(config.staticVoters(), new QuorumStateFile(directory), metrics, ignored -> {});
        client.register(this);
    }

    static Path logOf(NodeSettings settings) {
        return settings.metadataLogDirectory().resolve("__cluster_metadata-0");
    }

    /** Polls once. Returns whether it has got or sent a message, or appended. */
    boolean step() {
        if (left != null) {
            return false;
        }
        boolean hasMessage = !inbox.isEmpty();
        long before = requests + client.logEndOffset();
        timeouts.onState(client.leaderAndEpoch());
        client.poll();
        boolean hasActed = hasMessage || before != requests + client.logEndOffset();
        if (!client.isRunning()) {
            closeFiles();
            end(StoredFiles.of(directory));
        }
        return hasActed;
    }

    /** As SIGTERM: it takes part in further steps until the library lets it go. */
    void terminate() {
        int timeoutMs = client.leaderAndEpoch().isLeader(id)
                ? QuorumNode.LEAVE_TIMEOUT_MS
                : QuorumNode.LEAVE_AS_FOLLOWER_TIMEOUT_MS;
        var unused = client.shutdown(timeoutMs);
    }

    /** As SIGKILL: what closing writes does not count. */
    void kill() {
        if (left == null) {
            end(StoredFiles.of(directory));
            closeFiles();
        }
    }

    /** The files with which it has ended; empty while it runs. */
    Optional<StoredFiles> left() {
        return Optional.ofNullable(left);
    }

    /** Whether it leads, and a majority follows. */
    boolean leads() {
        return left == null
                && client.leaderAndEpoch().isLeader(id)
                && client.highWatermark().isPresent();
    }

    int epoch() {
        return client.leaderAndEpoch().epoch();
    }

    void resign() {
        client.resign(client.leaderAndEpoch().epoch());
    }

    void append(String topic) {
        client.prepareAppend(
                client.leaderAndEpoch().epoch(),
                List.of(new ApiMessageAndVersion(new TopicRecord().setName(topic), (short) 0)));
        client.schedulePreparedAppend();
    }

    /** The topics that it knows to be committed, in order. */
    List<String> committed() {
        return committed;
    }

    private void end(StoredFiles files) {
        left = files;
        disconnects.forEach(Runnable::run);
    }

    private void closeFiles() {
        log.close(client::close);
        metrics.close();
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        ApiKeys api = ApiKeys.forId(request.data().apiKey());
        ApiMessage unreachable = RaftUtil.errorResponse(api, Errors.BROKER_NOT_AVAILABLE);
        CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
        SteppedController peer = peers.apply(request.destination().port() - PORT_BASE);
        if (peer == null || peer.left != null) {
            answer.complete(unreachable);
        } else {
            peer.disconnects.add(() -> answer.complete(unreachable));
            var unused = peer.client
                    .handle(new RaftRequest.Inbound(
                            LISTENER,
                            request.correlationId(),
                            api.latestVersion(),
                            request.data(),
                            clock.milliseconds()))
                    .thenApply(RaftMessage::data)
                    .thenApply(data -> answer.complete(overTheWire(data)));
        }
        return answer.thenCompose(this::whenDue)
                .thenApply(data -> new RaftResponse.Inbound(
                        request.correlationId(),
                        forgottenEpochs.makeUsable(data) ? data : unreachable,
                        request.destination()));
    }

    /** A voter that knows no leader asks for one again at once. Those would be nearly all steps. */
    private CompletionStage<ApiMessage> whenDue(ApiMessage response) {
        boolean namesNoLeader = response instanceof FetchResponseData fetched
                && fetched.responses().stream()
                        .allMatch(topic ->
                                topic.partitions().get(0).currentLeader().leaderId() < 0);
        return namesNoLeader
                ? clock.failAfter(500).handle((never, over) -> response)
                : CompletableFuture.completedFuture(response);
    }

    /** The records of a fetch are a part of the leader's file until then. */
    private static ApiMessage overTheWire(ApiMessage response) {
        if (response instanceof FetchResponseData fetched) {
            var partition = fetched.responses().get(0).partitions().get(0);
            if (partition.records() instanceof FileRecords file) {
                ByteBuffer bytes = ByteBuffer.allocate(file.sizeInBytes());
                try {
                    file.readInto(bytes, 0);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                partition.setRecords(MemoryRecords.readableRecords(bytes));
            }
        }
        return response;
    }

    @Override
    public int newCorrelationId() {
        return requests++;
    }

    @Override
    public ListenerName listenerName() {
        return LISTENER;
    }

    @Override
    public void close() {
        kill();
    }

    @Override
    public void handleCommit(BatchReader<ApiMessageAndVersion> batches) {
        try (batches) {
            batches.forEachRemaining(
                    batch -> batch.forEach(record -> committed.add(((TopicRecord) record.message()).name())));
        }
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<ApiMessageAndVersion> snapshot) {
        snapshot.close();
    }

    @Override
    public void handleLoadBootstrap(SnapshotReader<ApiMessageAndVersion> snapshot) {
        snapshot.close();
    }
}
