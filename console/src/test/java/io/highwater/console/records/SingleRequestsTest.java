package io.highwater.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.peer.PeerRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SingleRequestsTest {
    @Test
    void aSilentBrokerIsAskedAgainOnlyAfterItsRequestHasEnded() {
        List<Promise<?>> sent = new ArrayList<>();
        SingleRequests requests = new SingleRequests(new LeaderReads.Sender() {
            @Override
            public <T> Future<T> send(int brokerId, PeerRequest<T> request) {
                Promise<T> response = Promise.promise();
                sent.add(response);
                return response.future();
            }
        });
        IntFunction<Boolean> isRefused = broker ->
                requests.send(broker, PeerRequest.appliedMetadataOffset()).failed();

        assertThat(IntStream.of(1, 2, 1).mapToObj(isRefused)).containsExactly(false, false, true);
        sent.get(0).fail("closed");

        assertThat(IntStream.of(1, 2).mapToObj(isRefused)).containsExactly(false, true);
    }
}
