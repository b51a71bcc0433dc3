package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The test plays the other broker. */
class PeerRequestsTest {
    private static final int OTHER = 2;
    private static final int UNKNOWN = 3;

    private final Vertx vertx = Vertx.vertx();
    private final TestNetwork network = new TestNetwork();
    private ScriptedLeader other;
    private PeerRequests requests;

    @BeforeEach
    void start() throws IOException {
        other = new ScriptedLeader();
        BrokerConfig config = BrokerConfig.of(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9093"));
        Endpoint endpoint = new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, TestNetwork.HOST, other.port());
        ClusterImage image = new ImageBuilder()
                .broker(new BrokerView(
                        OTHER, 1, Uuid.randomUuid(), false, false, null, Map.of("PLAINTEXT", endpoint), List.of()))
                .build();
        requests = new PeerRequests(
                "test", vertx, config, network.connector(vertx, new LiveConfig(config, Clock.SYSTEM), () -> image));
    }

    @AfterEach
    void stop() throws IOException {
        requests.close();
        other.close();
        network.close();
        vertx.close().await();
    }

    @Test
    void allGoOverOneConnectionInTheNewestCommonVersion() throws IOException {
        Future<ApiMessage> first = ask();
        Future<ApiMessage> second = ask();
        answer(1);
        answer(2);

        await().until(second::isComplete);
        assertThat(((AddPartitionsToTxnResponseData) first.result()).errorCode())
                .isEqualTo((short) 1);
        assertThat(((AddPartitionsToTxnResponseData) second.result()).errorCode())
                .isEqualTo((short) 2);
        assertThat(other.version()).isEqualTo((short) 4);
        assertThat(other.connections).isEqualTo(1);
    }

    @Test
    void aLostConnectionFailsItsRequestsAndTheNextOneConnectsAgain() throws IOException {
        Future<ApiMessage> lost = ask();
        other.next(ApiKeys.ADD_PARTITIONS_TO_TXN);
        other.disconnect();
        await().until(lost::failed);

        Future<ApiMessage> next = ask();
        answer(3);

        await().until(next::succeeded);
        assertThat(other.connections).isEqualTo(2);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aRequestSurvivesAnAttemptThatTimesOutAndGoesToTheNewAddress() throws IOException {
        network.nextLookupIsDead(other.port());

        Future<ApiMessage> response = ask();
        answer(0);

        await().until(response::succeeded);
    }

    @Test
    void aBrokerThatIsUnknownFailsTheRequest() {
        Future<ApiMessage> toNobody =
                requests.send(UNKNOWN, PeerRequest.of(new AddPartitionsToTxnRequestData(), ApiMessage.class));

        await().until(toNobody::failed);
        assertThat(toNobody.cause()).hasMessageContaining("address of broker 3 is unknown");
    }

    @Test
    void requestsThatWaitGoTogetherWithEachTransactionOnce() throws IOException {
        List<Future<ApiMessage>> responses =
                Stream.of("a", "b", "c", "a", "d").map(this::askAbout).toList();
        // Tasks of an event loop run in order, so all five wait once these have run.
        ((VertxInternal) vertx).nettyEventLoopGroup().forEach(loop -> {
            var unused = loop.submit(() -> {}).syncUninterruptibly();
        });

        assertThat(answerBatch()).containsExactly("a", "b", "c");
        assertThat(answerBatch()).containsExactly("a", "d");

        await().until(() -> responses.stream().allMatch(Future::succeeded));
    }

    private Future<ApiMessage> askAbout(String id) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
        request.transactions().add(new AddPartitionsToTxnTransaction().setTransactionalId(id));
        return requests.send(OTHER, PeerRequest.of(request, ApiMessage.class));
    }

    private List<String> answerBatch() throws IOException {
        var request = (AddPartitionsToTxnRequestData) other.next(ApiKeys.ADD_PARTITIONS_TO_TXN);
        other.answer(new AddPartitionsToTxnResponseData());
        return request.transactions().stream()
                .map(AddPartitionsToTxnTransaction::transactionalId)
                .toList();
    }

    private Future<ApiMessage> ask() {
        return requests.send(OTHER, PeerRequest.of(new AddPartitionsToTxnRequestData(), ApiMessage.class));
    }

    private void answer(int errorCode) throws IOException {
        other.next(ApiKeys.ADD_PARTITIONS_TO_TXN);
        other.answer(new AddPartitionsToTxnResponseData().setErrorCode((short) errorCode));
    }
}
