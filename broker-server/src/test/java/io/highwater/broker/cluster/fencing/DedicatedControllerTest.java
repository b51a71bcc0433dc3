package io.highwater.broker.cluster.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.FakeControlPlane;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.TestCluster;
import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.observe.status.ConditionLog;
import io.highwater.broker.peer.InterBrokerListenerField;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A controller that is no broker, and a broker with the inter-broker listener IN, and PLAINTEXT for clients. */
class DedicatedControllerTest {
    @TempDir
    Path directory;

    @ParameterizedTest(name = "the heartbeat names IN: {0}, a load balancer accepts: {1}")
    @CsvSource({"true, true", "true, false", "false, false"})
    void aBrokerIsFencedAtItsEndButNotWhenOnlyItsListenerForClientsRefuses(boolean isNamed, boolean hasBalancer)
            throws IOException {
        Vertx vertx = Vertx.vertx();
        ServerSocket in = listener();
        ServerSocket out = listener();
        try {
            Map<String, Endpoint> endpoints = Map.of("IN", endpoint("IN", in), "PLAINTEXT", endpoint("PLAINTEXT", out));
            FakeControlPlane controlPlane = new FakeControlPlane(new ImageBuilder()
                    .broker(new BrokerView(2, 1, Uuid.randomUuid(), false, false, null, endpoints, List.of()))
                    .build());
            controlPlane.activeController = true;
            Map<String, String> settings = Map.of(
                    "process.roles", "controller",
                    "listeners", "CONTROLLER://127.0.0.1:9093",
                    "highwater.controller.disconnect.grace.ms", "10",
                    "broker.heartbeat.interval.ms", "3600000",
                    "broker.session.timeout.ms", "7200000");
            try (var watch = new ControllerWatch(
                    vertx, controlPlane, TestCluster.config(settings).current(), Clock.SYSTEM)) {
                in.accept().close();
                out.accept().close();
                if (!hasBalancer) {
                    out.close();
                }

                heartbeat(watch, "first", isNamed).complete();
                for (int probes = 0; probes < 4; probes++) {
                    in.accept().close();
                }
                assertThat(controlPlane.fenced).isEmpty();

                Promise<Void> closed = heartbeat(watch, "second", isNamed);
                in.close();
                closed.complete();
                await().until(() -> controlPlane.fenced.contains(2));
            }
        } finally {
            in.close();
            out.close();
            vertx.close().await();
        }
    }

    @Test
    @Tag("long")
    void theLogAndTheReadinessCheckNameABrokerWhoseInterBrokerListenerItCannotReach() throws Exception {
        int quorumPort = freePort();
        BrokerConfig config = config(1, quorumPort, "controller", "CONTROLLER://127.0.0.1:" + quorumPort, Map.of());
        Broker.format(config);
        Broker controller = Broker.start(config, "a test", new StopRequest());
        try (LogLines log = new LogLines(ConditionLog.class.getName());
                Socket refusing = new Socket()) {
            // While it is bound, no listener can take its port.
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int closedPort = refusing.getLocalPort();
            String out = "PLAINTEXT://127.0.0.1:" + freePort();
            Map<String, String> more = Map.of(
                    "advertised.listeners",
                    "IN://localhost:" + closedPort + "," + out,
                    "inter.broker.listener.name",
                    "IN");
            Broker broker = Broker.start(
                    config(2, quorumPort, "broker", "IN://127.0.0.1:0," + out, more), "a test", new StopRequest());
            try {
                String clause = "cannot connect to broker 2 (localhost:" + closedPort + ")";

                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(log.lines())
                                .as("of the lines %s", log.lines())
                                .filteredOn(line -> line.contains(clause))
                                .hasSize(1));
                URI ready = URI.create("http://127.0.0.1:" + config.http().port() + "/readyz?verbose");
                assertThat(HttpClient.newHttpClient()
                                .send(HttpRequest.newBuilder(ready).build(), BodyHandlers.ofString())
                                .body())
                        .contains(clause);
            } finally {
                broker.kill();
            }
        } finally {
            controller.kill();
        }
    }

    private BrokerConfig config(int id, int quorumPort, String role, String listeners, Map<String, String> more)
            throws IOException {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("node.id", Integer.toString(id));
        settings.put("process.roles", role);
        settings.put("listeners", listeners);
        settings.put("listener.security.protocol.map", "IN:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.voters", "1@127.0.0.1:" + quorumPort);
        settings.put("highwater.cluster.id", "RGVkaWNhdGVkQ29udHJvbA");
        settings.put("highwater.http.port", Integer.toString(freePort()));
        settings.put("log.dirs", directory.resolve(role).toString());
        return BrokerConfig.load(null, settings);
    }

    /** Returns what closes its connection. */
    private static Promise<Void> heartbeat(ControllerWatch watch, String connectionId, boolean isNamed) {
        var heartbeat = new BrokerHeartbeatRequestData().setBrokerId(2).setBrokerEpoch(1);
        if (isNamed) {
            heartbeat.unknownTaggedFields().add(InterBrokerListenerField.write("IN"));
        }
        Promise<Void> closed = Promise.promise();
        var unused = watch.onHeartbeat(
                Requests.request(ApiKeys.BROKER_HEARTBEAT, 1, heartbeat, connectionId, closed.future()),
                Future.succeededFuture());
        return closed;
    }

    private static ServerSocket listener() throws IOException {
        ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        listener.setSoTimeout(10_000);
        return listener;
    }

    private static int freePort() throws IOException {
        try (ServerSocket listener = listener()) {
            return listener.getLocalPort();
        }
    }

    private static Endpoint endpoint(String name, ServerSocket listener) {
        return new Endpoint(name, SecurityProtocol.PLAINTEXT, "127.0.0.1", listener.getLocalPort());
    }
}
