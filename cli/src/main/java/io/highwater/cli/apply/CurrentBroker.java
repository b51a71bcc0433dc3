package io.highwater.cli.apply;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/**
 * The one broker that a command reads from. The admin client asks any broker each time, whose metadata may lag, so its
 * answers can be old or contradict each other.
 */
record CurrentBroker(BrokerConnections connections, Node node) {

    /**
     * The active controller if it is a broker too, or else the broker that has fetched the most metadata. Without
     * {@code Describe} on the cluster, it is the first that answers.
     */
    static CurrentBroker among(List<Node> brokers, BrokerConnections connections) {
        List<Node> nodes =
                brokers.stream().sorted(Comparator.comparingInt(Node::id)).toList();
        IOException failure = new IOException("it has no brokers");
        for (Node node : nodes) {
            try {
                Map<Integer, Long> offsets = fetchedOffsets(connections, node);
                Node best = Stream.concat(Stream.of(node), nodes.stream())
                        .max(Comparator.comparingLong(each -> offsets.getOrDefault(each.id(), -1L)))
                        .orElse(node);
                return new CurrentBroker(connections, best);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw unreadable(failure);
    }

    private static Map<Integer, Long> fetchedOffsets(BrokerConnections connections, Node asked) throws IOException {
        var request = DescribeQuorumRequest.singletonRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION);
        var response =
                (DescribeQuorumResponseData) connections.sendOnce(asked, new DescribeQuorumRequest.Builder(request));
        Map<Integer, Long> offsets = new HashMap<>();
        response.topics().stream().flatMap(topic -> topic.partitions().stream()).forEach(quorum -> {
            Stream.concat(quorum.currentVoters().stream(), quorum.observers().stream())
                    .forEach(each -> offsets.merge(each.replicaId(), each.logEndOffset(), Math::max));
            offsets.put(quorum.leaderId(), Long.MAX_VALUE);
        });
        return offsets;
    }

    <T> T ask(AbstractRequest.Builder<?> request, Class<T> response) {
        try {
            return response.cast(connections.send(node, request));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** The broker passes it on to the controller. */
    ApiMessage change(AbstractRequest.Builder<?> request, long maxWaitMs) throws IOException, InterruptedException {
        return Objects.requireNonNull(connections
                        .sendAll(Map.of(node, request), Duration.ofMillis(maxWaitMs), unused -> false)
                        .get(node))
                .body();
    }

    private static StartRefusedException unreadable(IOException e) {
        return new StartRefusedException(Phrases.printable("cannot read the cluster: " + e.getMessage()), e);
    }
}
