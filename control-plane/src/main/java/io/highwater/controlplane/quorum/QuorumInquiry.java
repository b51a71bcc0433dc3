package io.highwater.controlplane.quorum;

import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.SteadyTime;
import io.highwater.scheduling.Clock;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.RaftUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other controllers of the settings about their quorum, for a node that has no usable metadata log. It sends
 * fetches as a node that does not vote, which change nothing there. Blocks.
 */
public final class QuorumInquiry {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumInquiry.class);

    /** Max time for an answer, with its connection and login. */
    private static final int ANSWER_MS = 3_000;

    /** The same if silence lets a node format. Most absent controllers refuse the connection at once; a busy one is slow. */
    private static final int MEMBER_ANSWER_MS = 15_000;

    /** Max time for the others to elect a leader. They may start together with this node. */
    private static final int MAX_ELECTION_MS = 30_000;

    private static final long PAUSE_MS = 250;

    private final NodeSettings settings;
    private final StaticConfig config;
    private final PeerAddresses addresses;

    public QuorumInquiry(NodeSettings settings, PeerAddresses addresses) {
        this.settings = settings;
        this.config = new StaticConfig(settings.properties());
        this.addresses = addresses;
    }

    /** A controller that has answered as the leader, and the end of what it has committed. */
    public record Leader(int id, int epoch, long highWatermark) {}

    private record Answer(Node node, FetchResponseData response) {
        PartitionData log() {
            return response.responses().get(0).partitions().get(0);
        }

        int epoch() {
            return log().currentLeader().leaderEpoch();
        }
    }

    /** Whether the settings name a controller at another address than this node's. */
    public boolean knowsOthers() {
        return !others().isEmpty();
    }

    /** The address of a controller of any cluster that has seen an election, so that its quorum exists. */
    public Optional<String> findMember() {
        return withClient(
                MEMBER_ANSWER_MS,
                client -> fetch(client, others(), null, 0, MEMBER_ANSWER_MS).stream()
                        .filter(answer -> answer.epoch() > 0)
                        .map(answer -> Hosts.withPort(answer.node.host(), answer.node.port()))
                        .findFirst());
    }

    /**
     * Waits for another controller to lead, at most for {@code initial.broker.registration.timeout.ms}.
     *
     * @param clusterId null for any
     */
    public Optional<Leader> awaitLeader(@Nullable String clusterId) {
        long endMs = Clock.SYSTEM.monotonicMs() + Math.min(MAX_ELECTION_MS, config.registrationTimeoutMs());
        return withClient(ANSWER_MS, client -> {
            Optional<Leader> leader = findLeader(client, clusterId);
            while (leader.isEmpty() && Clock.SYSTEM.monotonicMs() < endMs) {
                SteadyTime.INSTANCE.sleep(PAUSE_MS);
                leader = findLeader(client, clusterId);
            }
            return leader;
        });
    }

    /** A follower can name a leader that has been dead for long, so only the leader's own answer counts. */
    private Optional<Leader> findLeader(NodeClient client, @Nullable String clusterId) {
        for (Answer rumour : fetch(client, others(), clusterId, 0, ANSWER_MS)) {
            int id = rumour.log().currentLeader().leaderId();
            if (id < 0 || id == settings.nodeId()) {
                continue;
            }
            var endpoint = rumour.response.nodeEndpoints().find(id);
            Node leader = endpoint == null ? rumour.node : new Node(id, endpoint.host(), endpoint.port());
            for (Answer answer : fetch(client, List.of(leader), clusterId, rumour.epoch(), ANSWER_MS)) {
                if (answer.log().errorCode() == Errors.NONE.code()) {
                    return Optional.of(
                            new Leader(id, rumour.epoch(), answer.log().highWatermark()));
                }
            }
        }
        return Optional.empty();
    }

    private static List<Answer> fetch(
            NodeClient client, List<Node> nodes, @Nullable String clusterId, int epoch, int waitMs) {
        FetchRequestData request = emptyFetch(clusterId, epoch);
        List<CompletableFuture<Optional<Answer>>> asked = nodes.stream()
                .map(node -> client.send(node, MessageRequest.of(request))
                        .thenApply(response -> Optional.of(new Answer(node, (FetchResponseData) response.data())))
                        .exceptionally(unreachable -> Optional.empty())
                        .toCompletableFuture())
                .map(answer -> Clock.SYSTEM.completeOnTimeout(answer, Optional.empty(), waitMs))
                .toList();
        return asked.stream()
                .flatMap(answer -> answer.join().stream())
                .filter(answer -> !answer.response.responses().isEmpty())
                .toList();
    }

    static FetchRequestData emptyFetch(@Nullable String clusterId, int epoch) {
        return RaftUtil.singletonFetchRequest(
                        Topic.CLUSTER_METADATA_TOPIC_PARTITION,
                        Uuid.METADATA_TOPIC_ID,
                        log -> log.setCurrentLeaderEpoch(epoch).setLastFetchedEpoch(0))
                .setClusterId(clusterId)
                .setMaxBytes(1);
    }

    /** The other controllers of the settings. Those that are only known by their addresses have negative ids. */
    List<Node> others() {
        List<Node> nodes = new ArrayList<>();
        config.staticVoters().forEach((id, address) -> {
            if (id != settings.nodeId()) {
                nodes.add(new Node(id, address.getHostString(), address.getPort()));
            }
        });
        if (config.staticVoters().isEmpty()) {
            for (InetSocketAddress server : config.quorumBootstrapServers()) {
                if (!settings.isOwnController(server)) {
                    nodes.add(new Node(-2 - nodes.size(), server.getHostString(), server.getPort()));
                }
            }
        }
        return nodes;
    }

    private <T> Optional<T> withClient(int answerMs, Function<NodeClient, Optional<T>> question) {
        if (!knowsOthers()) {
            return Optional.empty();
        }
        try (Metrics metrics = new Metrics();
                NodeClient client = new NodeClients(
                                settings, config, metrics, addresses, new Faults((sentence, cause) -> {}))
                        .quietClient("inquiry", answerMs)) {
            return question.apply(client);
        } catch (KafkaException failed) {
            // A directory can be formatted before the node has its certificates.
            LOG.warn("cannot ask the other controllers: {}", failed.toString());
            return Optional.empty();
        }
    }
}
