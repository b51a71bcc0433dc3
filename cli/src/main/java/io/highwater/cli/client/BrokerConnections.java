package io.highwater.cli.client;

import io.highwater.controlplane.SteadyTime;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.MismatchedEndpointTypeException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** Sends requests to chosen brokers, which a consumer cannot do, and waits for each response. */
public final class BrokerConnections implements AutoCloseable {
    private static final int ATTEMPTS = 3;
    private static final int POLL_MS = 200;

    private final Metrics metrics = new Metrics();
    private final WatchedSelector selector;
    private final NetworkClient client;
    private final int timeoutMs;

    /** These are not asked again, because each partition would wait for the timeout. */
    private final Map<Node, IOException> silent = new HashMap<>();

    /** May take long. */
    @FunctionalInterface
    public interface Question {
        /** Returns the answer. */
        boolean ask(Node broker) throws InterruptedException;
    }

    /** What has become of one request. */
    @FunctionalInterface
    public interface Answer {
        /** Fails if no response has come. */
        ApiMessage body() throws IOException;
    }

    /** Connects to nobody yet. */
    BrokerConnections(AdminClientConfig config, String clientId, int timeoutMs) {
        this.timeoutMs = timeoutMs;
        LogContext context = new LogContext();
        selector = new WatchedSelector(config, metrics, clientId, context);
        client = new NetworkClient(
                selector,
                new ManualMetadataUpdater(),
                clientId,
                1,
                0,
                0,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                timeoutMs,
                timeoutMs,
                timeoutMs,
                SteadyTime.INSTANCE,
                true,
                new ApiVersions(),
                context,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
    }

    /** A broker that cannot send one partition's file closes the connection, but may serve the others. */
    public ApiMessage send(Node broker, AbstractRequest.Builder<?> request) throws IOException {
        for (int attempt = 1; !silent.containsKey(broker); attempt++) {
            try {
                return sendOnce(broker, request);
            } catch (IOException e) {
                if (attempt < ATTEMPTS) {
                    continue;
                }
                if (answers(broker)) {
                    throw new IOException("broker " + broker.id() + " cannot send it: " + e.getMessage(), e);
                }
                silent.put(broker, new IOException("broker " + broker.id() + " does not answer: " + e.getMessage()));
            }
        }
        throw silent.get(broker);
    }

    private boolean answers(Node broker) {
        try {
            ApiMessage unused = sendOnce(broker, new MetadataRequest.Builder(List.of(), false));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits at most {@code request.timeout.ms} for the connection, and as long for the response. */
    public ApiMessage sendOnce(Node broker, AbstractRequest.Builder<?> request) throws IOException {
        connect(broker);
        ClientRequest sent =
                client.newClientRequest(broker.idString(), request, SteadyTime.INSTANCE.milliseconds(), true);
        return NetworkClientUtils.sendAndReceive(client, sent, SteadyTime.INSTANCE)
                .responseBody()
                .data();
    }

    /**
     * Sends one request to each broker at once, and returns all their answers. No request arrives after the caller has given
     * it up: then, and if the process is killed, the connection is reset, because after an ordinary close the kernel would go
     * on sending for minutes.
     *
     * @param maxWait for a response, if that is longer than {@code request.timeout.ms}
     * @param isPointless is asked after each {@code request.timeout.ms} without a response
     */
    public Map<Node, Answer> sendAll(
            Map<Node, AbstractRequest.Builder<?>> requests, Duration maxWait, Question isPointless)
            throws IOException, InterruptedException {
        Map<Node, Answer> answers = new HashMap<>();
        Map<String, Node> waiting = new HashMap<>();
        for (Node broker : requests.keySet()) {
            try {
                connect(broker);
                waiting.put(broker.idString(), broker);
            } catch (IOException e) {
                answers.put(broker, failed(e));
            }
        }
        long nowMs = SteadyTime.INSTANCE.milliseconds();
        int limitMs = (int) Math.min(Integer.MAX_VALUE, Math.max(timeoutMs, maxWait.toMillis()));
        for (Node broker : List.copyOf(waiting.values())) {
            if (client.isReady(broker, nowMs)) {
                selector.resetAtClose(broker.idString(), true);
                client.send(
                        client.newClientRequest(broker.idString(), requests.get(broker), nowMs, true, limitMs, null),
                        nowMs);
            } else {
                answers.put(
                        waiting.remove(broker.idString()),
                        failed(new IOException("broker " + broker.id() + " has closed the connection")));
            }
        }
        for (long askAtMs = nowMs + timeoutMs; !waiting.isEmpty(); nowMs = SteadyTime.INSTANCE.milliseconds()) {
            for (ClientResponse response : client.poll(POLL_MS, nowMs)) {
                selector.resetAtClose(response.destination(), false);
                answers.put(waiting.remove(response.destination()), () -> bodyOf(response));
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (nowMs >= askAtMs) {
                for (Node broker : List.copyOf(waiting.values())) {
                    if (isPointless.ask(broker)) {
                        client.close(broker.idString());
                        answers.put(
                                waiting.remove(broker.idString()),
                                failed(new IOException("broker " + broker.id() + " does not answer")));
                    }
                }
                askAtMs = SteadyTime.INSTANCE.milliseconds() + timeoutMs;
            }
        }
        return answers;
    }

    private static Answer failed(IOException failure) {
        return () -> {
            throw failure;
        };
    }

    private static ApiMessage bodyOf(ClientResponse response) throws IOException {
        if (response.versionMismatch() != null) {
            throw response.versionMismatch();
        }
        if (response.wasDisconnected()) {
            throw new IOException("the connection to broker " + response.destination() + " ended without an answer");
        }
        return response.responseBody().data();
    }

    private void connect(Node broker) throws IOException {
        Utils.sleep(client.throttleDelayMs(broker, SteadyTime.INSTANCE.milliseconds()));
        if (!NetworkClientUtils.awaitReady(client, broker, SteadyTime.INSTANCE, timeoutMs)) {
            throw new IOException("no connection within " + timeoutMs + " ms");
        }
    }

    /**
     * The cluster's id and brokers.
     *
     * @throws MismatchedEndpointTypeException if the address is that of a controller
     */
    public MetadataResponseData metadata(Node broker) throws IOException {
        try {
            return (MetadataResponseData) sendOnce(broker, new MetadataRequest.Builder(List.of(), false));
        } catch (UnsupportedVersionException e) {
            throw new MismatchedEndpointTypeException("that is the port of a controller, not a listener for clients");
        }
    }

    /**
     * An advertised address, such as localhost, can lead to another cluster from here.
     *
     * @return the sentence that says so; null if the broker at this address is of the given cluster
     */
    public @Nullable String findOtherCluster(Node broker, String clusterId) throws IOException {
        var metadata = metadata(broker);
        return clusterId.equals(String.valueOf(metadata.clusterId()))
                ? null
                : Phrases.printable("The address of broker " + broker.id() + " leads to another cluster, "
                        + metadata.clusterId() + ". Correct its advertised.listeners.");
    }

    /** Why the newest connection has failed; null if it has not. */
    @Nullable
    String lastFailure() {
        return selector.lastFailure();
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
