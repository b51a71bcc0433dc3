package io.highwater.cli.balance;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cluster.balance.BalanceCommand;
import io.highwater.broker.cluster.balance.BalanceCommand.Kind;
import io.highwater.broker.cluster.balance.BalanceReport;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.ClusterConnection.Cluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Sends each {@link BalanceCommand} to a broker that knows it. It stays with one broker while that answers, so that its
 * answers never go back in time. For one thread.
 */
public final class BalanceClient implements AutoCloseable {
    static final String UNKNOWN = "No broker of this cluster knows this command: it needs brokers that run Highwater.";

    private final ClusterConnection connection;
    private final int preferredId;
    private @Nullable BrokerConnections connections;
    private @Nullable Node broker;

    /** As it was last described. The broker at the bootstrap address may be the one that is drained and stopped. */
    private @Nullable Cluster known;

    /** A command was refused, or no broker has answered it. The message is a sentence. */
    public static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Whether the same command may succeed later. */
        final boolean mayPass;

        Failure(String sentence, boolean mayPass) {
            super(sentence);
            this.mayPass = mayPass;
        }
    }

    /** Takes the settings of an admin client, and connects to nobody yet. */
    public BalanceClient(Map<String, Object> settings) {
        this(ClusterConnection.of(settings));
    }

    /** Connects to nobody yet. */
    public BalanceClient(ClusterConnection connection) {
        this(connection, -1);
    }

    /** The same, and it asks this broker first. */
    BalanceClient(ClusterConnection connection, int preferredId) {
        this.connection = connection;
        this.preferredId = preferredId;
    }

    /** Connects, and says in a sentence to which cluster. */
    String introduceCluster() throws InterruptedException {
        Node unused = broker();
        return connection.introduce(Objects.requireNonNull(known));
    }

    /** The same as members of a JSON object; none before the first answer. */
    Map<String, String> clusterFields() {
        return known == null
                ? Map.of()
                : new TreeMap<>(Map.of("clusterId", known.id(), "bootstrapServers", connection.servers()));
    }

    /** The answer to a command that changes nothing. If the chosen broker is lost, it chooses once more. */
    public <T> T ask(BalanceCommand command, Class<T> type) throws InterruptedException {
        try {
            String answer;
            try {
                answer = askOf(broker(), command);
            } catch (IOException e) {
                close();
                answer = askOf(broker(), command);
            }
            return MoveJson.read(Objects.requireNonNullElse(answer, ""), type);
        } catch (IOException | IllegalArgumentException e) {
            throw lost(e);
        }
    }

    /** The state of all moves. */
    public BalanceReport status() throws InterruptedException {
        return ask(BalanceCommand.of(Kind.STATUS, 0), BalanceReport.class);
    }

    /** Returns when the cluster has stored the change. */
    public void order(BalanceCommand command) throws InterruptedException {
        var change = new AlterConfigOp(new ConfigEntry(command.name(), ""), AlterConfigOp.OpType.SET);
        var request = new IncrementalAlterConfigsRequest.Builder(
                List.of(StoredMoves.RESOURCE), Map.of(StoredMoves.RESOURCE, List.of(change)), false);
        try {
            Node node = broker();
            var response = (IncrementalAlterConfigsResponseData) connections().sendOnce(node, request);
            response.responses().forEach(result -> check(command, result.errorCode(), result.errorMessage()));
        } catch (IOException e) {
            throw lost(e);
        }
    }

    @Override
    public void close() {
        if (connections != null) {
            connections.close();
        }
        connections = null;
        broker = null;
    }

    private Failure lost(Exception cause) {
        close();
        return new Failure("No answer: " + cause.getMessage() + ".", true);
    }

    /** Null if the broker does not know the command. */
    private @Nullable String askOf(Node node, BalanceCommand command) throws IOException {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(StoredMoves.RESOURCE.type().id())
                        .setResourceName("")
                        .setConfigurationKeys(List.of(command.name()))));
        var response =
                (DescribeConfigsResponseData) connections().sendOnce(node, new DescribeConfigsRequest.Builder(request));
        StringBuilder text = new StringBuilder();
        for (var result : response.results()) {
            check(command, result.errorCode(), result.errorMessage());
            result.configs().forEach(part -> text.append(part.value()));
        }
        return text.isEmpty() ? null : text.toString();
    }

    private static void check(BalanceCommand command, short code, @Nullable String message) {
        Errors error = Errors.forCode(code);
        if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            String right = command.kind().needs() == AclOperation.ALTER ? "Alter" : "Describe or Alter";
            throw new Failure("This user needs " + right + " on the cluster.", false);
        }
        if (error != Errors.NONE) {
            throw new Failure(
                    message == null || message.isEmpty() ? error.message() : message, error != Errors.POLICY_VIOLATION);
        }
    }

    private void checkCluster(Node node) throws IOException {
        String other = connections()
                .findOtherCluster(node, Objects.requireNonNull(known).id());
        if (other != null) {
            throw new Failure(other, true);
        }
    }

    /** Kafka's brokers give an empty answer. Only a broker that gives another one gets an order. */
    private Node broker() throws InterruptedException {
        if (broker != null) {
            return broker;
        }
        Failure failure = new Failure(UNKNOWN, false);
        for (Node node : brokers()) {
            try {
                checkCluster(node);
                if (askOf(node, BalanceCommand.of(Kind.STATUS, 0)) != null) {
                    broker = node;
                    return node;
                }
            } catch (IOException e) {
                failure = lost(e);
            } catch (Failure e) {
                failure = e;
            }
        }
        throw failure;
    }

    private List<Node> brokers() throws InterruptedException {
        Cluster found;
        try {
            found = connection.describe(known == null ? List.of() : known.brokers());
        } catch (StartRefusedException e) {
            throw new Failure(Reason.of(e), true);
        }
        if (known != null && !known.id().equals(found.id())) {
            throw new Failure("Now cluster " + found.id() + " answers, and not " + known.id() + " as before.", false);
        }
        known = found;
        List<Node> nodes = new ArrayList<>(found.brokers());
        Collections.shuffle(nodes);
        nodes.sort(Comparator.comparing(node -> node.id() != preferredId));
        return nodes;
    }

    private BrokerConnections connections() {
        if (connections == null) {
            connections = connection.brokers("highwater-balance");
        }
        return connections;
    }
}
