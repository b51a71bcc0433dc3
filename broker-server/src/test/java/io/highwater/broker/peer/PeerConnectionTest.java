package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.controlplane.access.RefusalLines;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerConnectionTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void aRequestTimesOutAlthoughAnEarlierOneHasSetTheTimer() throws IOException {
        CompletableFuture<String> failure = new CompletableFuture<>();
        NetClient client = vertx.createNetClient();
        try (ScriptedLeader leader = new ScriptedLeader()) {
            client.connect(leader.port(), "127.0.0.1")
                    .onSuccess(socket -> fetchUntilItFails(
                            new PeerConnection(
                                    socket,
                                    PeerHandlers.NONE,
                                    new PeerConnection.Limits("test", 1 << 10, 1_000),
                                    new RefusingBroker(2, new RefusalLines(System::nanoTime))),
                            failure));

            leader.nextFetch();
            leader.answer(new FetchResponseData());

            assertThat(failure).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("no response to Fetch within 1000 ms");
        }
        client.close().await();
    }

    private static void fetchUntilItFails(PeerConnection connection, CompletableFuture<String> failure) {
        connection.send(
                ApiKeys.FETCH, ApiKeys.FETCH.latestVersion(), new FetchRequestData(), new PeerConnection.Answer() {
                    @Override
                    public void received(ApiMessage body) {
                        fetchUntilItFails(connection, failure);
                    }

                    @Override
                    public void failed(IOException cause) {
                        failure.complete(String.valueOf(cause.getMessage()));
                    }
                });
    }
}
