package io.highwater.broker.boot;

import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.BrokerVersions;
import io.highwater.broker.api.FakeControlPlane;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.TestCluster;
import io.highwater.broker.api.configs.ConfigsServices;
import io.highwater.broker.cluster.fencing.ControllerWatch;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.scheduling.Clock;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControllerRouterTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void aClientWithoutTheRightCannotSendHeartbeatsForADeadBroker() throws IOException {
        ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        listener.setSoTimeout(10_000);
        FakeControlPlane controlPlane = new FakeControlPlane(
                new ImageBuilder().broker(broker(2, listener.getLocalPort())).build());
        controlPlane.activeController = true;
        Map<String, String> settings = Map.of(
                "highwater.controller.disconnect.grace.ms", "10",
                "broker.heartbeat.interval.ms", "3600000",
                "broker.session.timeout.ms", "7200000");
        ControllerWatch fencing = new ControllerWatch(
                vertx, controlPlane, TestCluster.config(settings).current(), Clock.SYSTEM);
        RequestRouter router = ControllerRouter.of(
                new ConfigsServices(
                        TestCluster.config(Map.of()),
                        controlPlane,
                        new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)),
                        Runnable::run,
                        ListenerRole.CONTROLLER),
                () -> new BrokerVersions("c", 1, Map.of(), Map.of(), -1),
                fencing);
        BrokerHeartbeatRequestData heartbeat =
                new BrokerHeartbeatRequestData().setBrokerId(2).setBrokerEpoch(1);
        Promise<Void> closed = Promise.promise();
        Socket firstContact = listener.accept();

        send(router, Requests.request(ApiKeys.BROKER_HEARTBEAT, 1, heartbeat, "of broker 2", closed.future()));
        send(router, Requests.request(ApiKeys.BROKER_HEARTBEAT, 1, heartbeat, Requests.allowing(access -> false)));
        listener.close();
        closed.complete();

        await().until(() -> controlPlane.fenced.contains(2));
        firstContact.close();
        fencing.close();
    }

    private static void send(RequestRouter router, ApiRequest request) {
        var unused = router.route(request);
    }

    private static BrokerView broker(int id, int port) {
        Endpoint endpoint = new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "127.0.0.1", port);
        return new BrokerView(
                id,
                1,
                Uuid.randomUuid(),
                false,
                false,
                null,
                Map.of("PLAINTEXT", endpoint),
                List.of(Uuid.randomUuid()));
    }
}
