package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.Role;
import io.highwater.controlplane.TestNode;
import io.highwater.controlplane.quorum.NodeLink.Requests;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test plays the controller. Requests have an hour, so only the watch for silence can end them. */
@Tag("long")
@Tag("portable")
class SilentControllerTest {
    private static final int HOUR_MS = 3_600_000;
    private static final int READ_TIMEOUT_MS = 20_000;

    private final NodeClients clients = new NodeClients(
            NodeSettings.node(1, Role.BROKER)
                    .logDirectories(Path.of("unused"))
                    .brokerEndpoint(TestNode.endpoint("PLAINTEXT", 9092))
                    .build(),
            new StaticConfig(Map.of()),
            new Metrics(),
            PeerAddresses.NONE,
            new Faults((sentence, cause) -> {}));
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        server.setSoTimeout(READ_TIMEOUT_MS);
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void aRepeatableRequestIsGivenUpAndTheNextOneWaitsLonger() throws IOException {
        try (NodeClient client = clients.client("test", Requests.REPEATABLE, 1, HOUR_MS)) {
            CompletableFuture<AbstractResponse> first = send(client);
            try (Socket silent = acceptAndGreet()) {
                read(silent, ApiKeys.BROKER_HEARTBEAT);
                assertIsReset(silent, first);
            }

            pass(100); // the wait between two connections, in which requests fail at once
            CompletableFuture<AbstractResponse> second = send(client);
            try (Socket slow = acceptAndGreet()) {
                RequestHeader request = read(slow, ApiKeys.BROKER_HEARTBEAT);
                pass(AnswerTimeout.FIRST_MS + 250);
                answer(slow, request);

                assertThat(TestNode.await(second).apiKey()).isEqualTo(ApiKeys.BROKER_HEARTBEAT);
            }
        }
    }

    @Test
    void aControllerThatAcceptsAndNeverAnswersIsGivenUp() throws IOException {
        try (NodeClient client = clients.client("test", Requests.UNREPEATABLE, 1, HOUR_MS)) {
            CompletableFuture<AbstractResponse> response = send(client);

            try (Socket silent = accept()) {
                read(silent, ApiKeys.API_VERSIONS);

                assertIsReset(silent, response);
            }
        }
    }

    @Test
    void anUnrepeatableRequestGetsItsTimeButIsNotSentIntoADeadConnection() throws IOException {
        try (NodeClient client = clients.client("test", Requests.UNREPEATABLE, 1, HOUR_MS)) {
            CompletableFuture<AbstractResponse> slow = send(client);
            try (Socket socket = acceptAndGreet()) {
                RequestHeader request = read(socket, ApiKeys.BROKER_HEARTBEAT);
                pass(AnswerTimeout.FIRST_MS + 250);
                answer(socket, request);
                TestNode.await(slow);

                pass(NodeLink.TRUSTED_MS + 50);
                CompletableFuture<AbstractResponse> tested = send(client);
                answer(socket, read(socket, ApiKeys.API_VERSIONS));
                answer(socket, read(socket, ApiKeys.BROKER_HEARTBEAT));
                TestNode.await(tested);

                pass(NodeLink.TRUSTED_MS + 50);
                CompletableFuture<AbstractResponse> unsent = send(client);
                read(socket, ApiKeys.API_VERSIONS);
                assertIsReset(socket, unsent);
            }
        }
    }

    @Test
    void aConnectionDoesNotAnswerForAnotherAddressOfItsNode() throws IOException {
        try (NodeClient client = clients.client("test", Requests.TIMED, 1, HOUR_MS)) {
            CompletableFuture<AbstractResponse> first = send(client);
            try (Socket socket = acceptAndGreet()) {
                answer(socket, read(socket, ApiKeys.BROKER_HEARTBEAT));
                TestNode.await(first);

                CompletableFuture<AbstractResponse> elsewhere = send(client, 1);
                assertThatThrownBy(() -> TestNode.await(elsewhere)).isInstanceOf(DisconnectException.class);

                CompletableFuture<AbstractResponse> again = send(client);
                answer(socket, read(socket, ApiKeys.BROKER_HEARTBEAT));
                assertThat(TestNode.await(again).apiKey()).isEqualTo(ApiKeys.BROKER_HEARTBEAT);
            }
        }
    }

    private CompletableFuture<AbstractResponse> send(NodeClient client) {
        return send(client, server.getLocalPort());
    }

    private CompletableFuture<AbstractResponse> send(NodeClient client, int port) {
        Node controller = new Node(2, server.getInetAddress().getHostAddress(), port);
        return client.send(controller, MessageRequest.of(new BrokerHeartbeatRequestData()))
                .toCompletableFuture();
    }

    /** Kafka's network client has no clock that a test can move. */
    private static void pass(long ms) {
        await().pollDelay(Duration.ofMillis(ms)).until(() -> true);
    }

    private static void assertIsReset(Socket socket, CompletableFuture<AbstractResponse> response) {
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
        assertThatThrownBy(() -> TestNode.await(response)).isInstanceOf(DisconnectException.class);
    }

    private Socket accept() throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout(READ_TIMEOUT_MS);
        return socket;
    }

    private Socket acceptAndGreet() throws IOException {
        Socket socket = accept();
        answer(socket, read(socket, ApiKeys.API_VERSIONS));
        return socket;
    }

    private static RequestHeader read(Socket socket, ApiKeys expected) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        assertThat(header.apiKey()).isEqualTo(expected);
        return header;
    }

    private static void answer(Socket socket, RequestHeader request) throws IOException {
        ApiMessage body = request.apiKey().messageType.newResponse();
        if (body instanceof ApiVersionsResponseData versions) {
            for (ApiKeys api : new ApiKeys[] {ApiKeys.API_VERSIONS, ApiKeys.BROKER_HEARTBEAT}) {
                versions.apiKeys().add(new ApiVersion().setApiKey(api.id).setMaxVersion(api.latestVersion()));
            }
        }
        ResponseHeader header = request.toResponseHeader();
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), body, request.apiVersion());
        int sizeBytes = bytes.remaining();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + sizeBytes)
                        .putInt(sizeBytes)
                        .put(bytes)
                        .array());
    }
}
