package io.highwater.controlplane.quorum;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.LeaderContact;
import io.highwater.controlplane.LogDirectoryIdentity;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.UnlistedControllers;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData.ReplicaInfo;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndQuorumEpochRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftUtil;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node in the metadata quorum: its copy of the metadata log, and the library's client, which votes or observes.
 * One thread polls this client, and answers the requests of other nodes.
 */
public final class QuorumNode {
    /** The maximum time that a resigning leader waits for its successor. */
    static final int LEAVE_TIMEOUT_MS = 1_500;

    /**
     * The same for other nodes: the library waits until there is a leader, and there is none if all nodes stop
     * together.
     */
    static final int LEAVE_AS_FOLLOWER_TIMEOUT_MS = 150;

    /** In a working quorum, a fetch or its response comes twice in this time. */
    private static final long STUCK_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(QuorumNode.class);

    private final NodeSettings settings;
    private final boolean knowsOthers;
    private final String clusterId;
    private final ReplicaKey replica;
    private final ListenerName listenerName;
    private final Faults faults;
    private final MetadataLog log;
    private final EarlyElection earlyElection;
    private final CatchUp catchUp;
    private final ElectionTimeouts electionTimeouts;
    private final long maxIdleNanos;
    private final RaftChannel channel;
    private final KafkaRaftClient<ApiMessageAndVersion> client;
    private final Thread thread;
    private final QuorumRequestChecks checks;
    private final RivalCandidates rivals;
    private final Optional<OwnController> own;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean started;
    private volatile long polledAtNanos = Clock.SYSTEM.nanos();
    private volatile boolean ignoresStaticVoters;

    /** Whether the warning of {@link UnlistedControllers} may still become due. Owned by the quorum's thread. */
    private boolean watchesForVoters;

    /**
     * Opens and recovers the log. Blocks on the disk.
     *
     * @param peers gets the responses of other controllers
     */
    public QuorumNode(
            NodeSettings settings,
            NodeIdentity identity,
            StaticConfig config,
            NodeClients clients,
            ControlExecutor executor,
            Metrics metrics,
            Faults faults,
            RaftChannel.Observer peers) {
        this.settings = settings;
        this.faults = faults;
        this.listenerName = new ListenerName(settings.controllerListenerNames().get(0));
        Path directory = settings.metadataLogDirectory().resolve(Topic.CLUSTER_METADATA_TOPIC_NAME + "-0");
        QuorumInquiry others = clients.inquiry();
        this.log = new MetadataLog(
                settings,
                directory,
                config,
                new MetadataLogRepair(
                        directory,
                        settings.isController(),
                        others.knowsOthers(),
                        () -> others.awaitLeader(identity.clusterId())));
        this.knowsOthers = others.knowsOthers();
        this.watchesForVoters = settings.isController() && !knowsOthers;
        this.clusterId = identity.clusterId();
        this.replica = ReplicaKey.of(settings.nodeId(), directoryId(identity));
        this.earlyElection = new EarlyElection(
                settings.nodeId(),
                config.voterIds(),
                settings.isController() ? config.disconnectGraceMs() : -1,
                executor,
                this::leader,
                this::standForElection);
        this.maxIdleNanos = config.maxIdleNs().orElse(0);
        this.catchUp = new CatchUp(config.quorum().fetchTimeoutMs());
        this.channel = new RaftChannel(
                clients.client("quorum", 1, config.quorum().requestTimeoutMs()),
                listenerName,
                executor,
                peers,
                new ForgottenEpochs(settings.nodeId(), this::leader),
                earlyElection,
                catchUp);
        this.electionTimeouts = new ElectionTimeouts(config.quorum().electionTimeoutMs());
        this.client = RaftClients.create(
                OptionalInt.of(replica.id()),
                replica.directoryId().orElseThrow(),
                MetadataRecordSerde.INSTANCE,
                channel,
                log.log(),
                new BatchMemory(),
                executor,
                new LogContext("[quorum of node " + settings.nodeId() + "] "),
                settings.isController(),
                identity.clusterId(),
                bootstrapServers(config),
                endpoints(),
                Feature.KRAFT_VERSION.supportedVersionRange(),
                electionTimeouts,
                config.quorum());
        this.checks = new QuorumRequestChecks(settings.nodeId(), listenerName, new QuorumRequestChecks.Quorum() {
            @Override
            public LeaderAndEpoch leader() {
                return client.leaderAndEpoch();
            }

            @Override
            public boolean isReachableVoter(int nodeId) {
                return client.voterNode(nodeId, listenerName).isPresent();
            }
        });
        this.rivals = new RivalCandidates(
                settings.nodeId(),
                voterId -> RaftClients.awaitsPreVote(client, voterId),
                task -> executor.after(EarlyElection.TURN_MS, task));
        this.thread = Threads.create("highwater-" + settings.nodeId() + "-quorum-io", this::poll);
        initialize(directory, config, metrics);
        this.own = settings.quorumEndpoint()
                .map(advertised -> new OwnController(
                        new Node(settings.nodeId(), advertised.host(), advertised.port()),
                        client.kraftVersion().isReconfigSupported() ? Map.of() : config.staticVoters()));
        if (settings.isController()) {
            Map<Integer, InetSocketAddress> fixedVoters = config.staticVoters();
            channel.addressBy(named -> asListed(named, fixedVoters.get(named.id())));
        }
    }

    /** A voter that starts after the election would call the leader at the address that this advertises. */
    private Node asListed(Node named, @Nullable InetSocketAddress listed) {
        return listed == null || client.kraftVersion().isReconfigSupported()
                ? named
                : new Node(named.id(), listed.getHostString(), listed.getPort());
    }

    /** See {@link OwnController#onCalled}. */
    void onCalled(Node controller, boolean hasAnswered) {
        own.ifPresent(address -> address.onCalled(controller, hasAnswered));
    }

    /** Whether {@code controller.quorum.voters} is ignored, because the voters are in the metadata log. */
    public boolean ignoresStaticVoters() {
        return ignoresStaticVoters;
    }

    /** Whether the settings name another controller. */
    public boolean knowsOthers() {
        return knowsOthers;
    }

    private void initialize(Path directory, StaticConfig config, Metrics metrics) {
        try {
            client.initialize(
                    config.staticVoters(),
                    new QuorumStateFile(
                            directory,
                            id -> id == settings.nodeId()
                                    || client.voterNode(id, listenerName).isPresent()),
                    metrics,
                    ignored -> ignoresStaticVoters = ignored);
        } catch (RuntimeException failed) {
            closeChannel();
            closeLog();
            throw new ControlPlaneException(
                    Reason.DISK, "cannot read the metadata log in " + directory + ": " + failed.getMessage(), failed);
        }
    }

    private Uuid directoryId(NodeIdentity identity) {
        return identity.directories().stream()
                .filter(directory -> directory.path().equals(settings.metadataLogDirectory()))
                .map(LogDirectoryIdentity::id)
                .findFirst()
                .orElseThrow(() -> new ControlPlaneException(
                        Reason.NOT_FORMATTED, "not formatted: " + settings.metadataLogDirectory()));
    }

    private List<InetSocketAddress> bootstrapServers(StaticConfig config) {
        List<InetSocketAddress> servers = config.quorumBootstrapServers();
        Optional<Endpoint> own = settings.quorumEndpoint();
        // The library needs an address even if this node is the only voter. It does not use it then.
        return !servers.isEmpty() || !config.staticVoters().isEmpty() || own.isEmpty()
                ? servers
                : List.of(unresolved(own.get()));
    }

    private Endpoints endpoints() {
        Map<ListenerName, InetSocketAddress> addresses = new HashMap<>();
        for (Endpoint endpoint : settings.controllerEndpoints()) {
            addresses.put(ListenerName.normalised(endpoint.listener()), unresolved(endpoint));
        }
        return Endpoints.fromInetSocketAddresses(addresses);
    }

    /**
     * Not resolved: a resolved address is never equal to the one in the voter set, and the library would update it
     * forever.
     */
    private static InetSocketAddress unresolved(Endpoint endpoint) {
        return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
    }

    public void start() {
        started = true;
        thread.start();
    }

    private void poll() {
        try {
            while (client.isRunning()) {
                warnOfUnlistedVoters();
                electionTimeouts.onState(leader());
                client.poll();
                polledAtNanos = Clock.SYSTEM.nanos();
                if (leader().isLeader(settings.nodeId())) {
                    catchUp.onHighWatermark(highWatermark().orElse(-1), polledAtNanos);
                }
            }
        } catch (ClusterAuthorizationException refused) {
            faults.fatal("metadata quorum").handleFault(channel.lastRefusal().orElse(refused.toString()));
        } catch (Throwable broken) { // also errors, because they end the quorum's thread
            faults.fatal("metadata quorum").handleFault("its thread failed", broken);
        } finally {
            stopped.countDown();
        }
    }

    private void warnOfUnlistedVoters() {
        if (watchesForVoters) {
            UnlistedControllers.warning(settings.nodeId(), voterIds()).ifPresent(warning -> {
                watchesForVoters = false;
                LOG.warn(warning);
            });
        }
    }

    public void register(RaftClient.Listener<ApiMessageAndVersion> listener) {
        client.register(listener);
    }

    public RaftClient<ApiMessageAndVersion> client() {
        return client;
    }

    public OptionalLong highWatermark() {
        return client.highWatermark();
    }

    int nodeId() {
        return settings.nodeId();
    }

    public LeaderAndEpoch leader() {
        return client.leaderAndEpoch();
    }

    public Optional<LeaderContact> lastLeaderContact() {
        return channel.lastLeaderContact();
    }

    /** Why this node has not caught up with a leader of the quorum, which may be itself; null if it has. */
    public @Nullable String whyBehind(long appliedOffset) {
        if (leadsMajority()) {
            return appliedOffset >= 0 ? null : "it is reading the metadata log";
        }
        return catchUp.whyBehind(appliedOffset, Clock.SYSTEM.nanos());
    }

    /** See {@link CatchUp#msSinceUpToDate}. The only voter may sleep until its next NoOp record, which does not count. */
    public long msSinceUpToDate(long appliedOffset) {
        return catchUp.msSinceUpToDate(appliedOffset, Clock.SYSTEM.nanos() - (isOnlyVoter() ? maxIdleNanos : 0));
    }

    /** Unlike {@link #leader}, not a controller that has gone. See {@link QuorumState#activeController}. */
    public int activeController() {
        return leadsMajority() ? settings.nodeId() : catchUp.recentLeader(Clock.SYSTEM.nanos());
    }

    /** A leader has no high watermark before a majority follows it, nor after it has resigned for the lack of one. */
    private boolean leadsMajority() {
        return leader().isLeader(settings.nodeId()) && highWatermark().isPresent();
    }

    /** Whether this node is one of at most two voters. */
    public boolean isNeededForMajority() {
        Set<Integer> voters = voterIds();
        return voters.contains(settings.nodeId()) && voters.size() <= 2;
    }

    public boolean isOnlyVoter() {
        return voterIds().equals(Set.of(settings.nodeId()));
    }

    Set<Integer> voterIds() {
        return RaftClients.voterIds(client);
    }

    Optional<Node> voter(int id) {
        return client.voterNode(id, listenerName);
    }

    /** Whether its thread has learned nothing for a while, as when the metadata log hangs. Then {@link #leader} may be old. */
    boolean isStuck() {
        return Clock.SYSTEM.nanos() - polledAtNanos > STUCK_AFTER_NANOS;
    }

    /** The active controller and its address, if both are known. */
    public Optional<Node> leaderNode() {
        OptionalInt leader = client.leaderAndEpoch().leaderId();
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        int id = leader.getAsInt();
        // The voter set may have the address of an earlier start, because a single voter does not update its own entry.
        return settings.isController() && id == settings.nodeId()
                ? own.map(OwnController::address)
                // A quorum of static voters writes no addresses into the log: brokers learn them from responses.
                : client.voterNode(id, listenerName).or(() -> channel.namedLeader(id));
    }

    /**
     * Answers a request of the quorum's protocol from another node, on the quorum's thread.
     *
     * @throws InvalidRequestException if the request would end that thread
     */
    public CompletionStage<ApiMessage> answer(String onListener, RequestHeader header, ApiMessage request) {
        checks.check(request);
        if (request instanceof VoteRequestData vote && !mayVoteFor(vote)) {
            return CompletableFuture.completedFuture(
                    new VoteResponseData().setErrorCode(Errors.BROKER_NOT_AVAILABLE.code()));
        }
        CompletionStage<ApiMessage> answer = handle(onListener, header, request);
        if (request instanceof VoteRequestData vote) {
            return answer.thenCompose(response -> rivals.whenDue(vote, response));
        }
        return request instanceof EndQuorumEpochRequestData resignation
                ? answer.thenApply(taken -> {
                    onResigned(resignation);
                    return taken;
                })
                : answer;
    }

    private boolean mayVoteFor(VoteRequestData vote) {
        return vote.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(candidate -> log.mayVoteFor(new LogEnd(candidate.lastOffsetEpoch(), candidate.lastOffset())));
    }

    private void onResigned(EndQuorumEpochRequestData resignation) {
        resignation.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(log -> earlyElection.onResigned(
                        log.leaderId(),
                        log.leaderEpoch(),
                        EndQuorumEpochRequest.preferredCandidates(log).stream()
                                .map(ReplicaInfo::candidateId)
                                .toList()
                                .indexOf(replica.id())));
    }

    /**
     * Passes a request to the library as if the leader had resigned, with this voter as its first successor. The voter
     * then becomes a candidate at once, instead of after its fetch timeout. The election itself follows the usual
     * rules.
     */
    private void standForElection(int leaderId, int leaderEpoch) {
        EndQuorumEpochRequestData resignation = RaftUtil.singletonEndQuorumEpochRequest(
                Topic.CLUSTER_METADATA_TOPIC_PARTITION, clusterId, leaderEpoch, leaderId, List.of(replica));
        short version = ApiKeys.END_QUORUM_EPOCH.latestVersion();
        handle(listenerName.value(), new RequestHeader(ApiKeys.END_QUORUM_EPOCH, version, "", 0), resignation)
                .whenComplete((taken, failed) -> LOG.debug("stands for election: {}", taken, failed));
    }

    private CompletionStage<ApiMessage> handle(String onListener, RequestHeader header, ApiMessage request) {
        return client.handle(new RaftRequest.Inbound(
                        new ListenerName(onListener),
                        header.correlationId(),
                        header.apiVersion(),
                        request,
                        SteadyTime.INSTANCE.milliseconds()))
                .thenApply(RaftMessage::data);
    }

    /** Whether this node leads, and is the only voter. */
    public CompletionStage<Boolean> isWhole() {
        DescribeQuorumRequestData request =
                RaftUtil.singletonDescribeQuorumRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
        return handle(listenerName.value(), new RequestHeader(ApiKeys.DESCRIBE_QUORUM, (short) 0, "", 0), request)
                .thenApply(answer -> {
                    DescribeQuorumResponseData quorum = (DescribeQuorumResponseData) answer;
                    return quorum.errorCode() == Errors.NONE.code()
                            && quorum.topics().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .allMatch(log -> log.currentVoters().size() == 1
                                            && log.currentVoters().get(0).replicaId() == settings.nodeId());
                });
    }

    /** Resigns if it leads and is not the only voter. It stays a voter. Does not wait. */
    public void resign() {
        var unused = isWhole().thenAccept(isAlone -> {
            LeaderAndEpoch now = leader();
            if (!isAlone && now.isLeader(settings.nodeId())) {
                client.resign(now.epoch());
            }
        });
    }

    /** Resigns and stops the thread. Blocks for little more than {@link #LEAVE_TIMEOUT_MS} at most. Idempotent. */
    public void leave() {
        earlyElection.close();
        if (!started || stopped.getCount() == 0) {
            return;
        }
        boolean leads = client.leaderAndEpoch().isLeader(settings.nodeId());
        client.shutdown(leads ? LEAVE_TIMEOUT_MS : LEAVE_AS_FOLLOWER_TIMEOUT_MS).exceptionally(timedOut -> {
            LOG.debug("left the quorum without seeing a leader", timedOut);
            return null;
        });
        awaitStopped();
    }

    /** Stops the thread without informing the others. Waits for the thread. Idempotent. */
    public void dropOut() {
        earlyElection.close();
        if (started && stopped.getCount() > 0) {
            abandon();
            awaitStopped();
        }
    }

    private void awaitStopped() {
        try {
            if (!stopped.await(2L * LEAVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("the quorum's thread is still busy after {} ms", 2 * LEAVE_TIMEOUT_MS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Asks the thread to stop without waiting for it. */
    public void abandon() {
        client.shutdown(0);
    }

    /** Closes the connections to other controllers. The log can still be written. */
    public void closeChannel() {
        earlyElection.close();
        channel.close();
    }

    /** Flushes and closes the log. Blocks on the disk. */
    public void closeLog() {
        log.close(client::close);
    }
}
