package io.highwater.console.records;

import io.highwater.broker.peer.PeerRequest;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends nothing to a broker that still owes a response. Otherwise each step would wait for a frozen leader anew, and hold
 * up all searches. For one thread, which waits for each response until its timeout.
 */
final class SingleRequests implements LeaderReads.Sender {
    private final LeaderReads.Sender network;
    private final Map<Integer, Future<?>> unanswered = new ConcurrentHashMap<>();

    SingleRequests(LeaderReads.Sender network) {
        this.network = network;
    }

    @Override
    public <T> Future<T> send(int brokerId, PeerRequest<T> request) {
        Future<?> earlier = unanswered.get(brokerId);
        if (earlier != null && !earlier.isComplete()) {
            return Future.failedFuture(new IOException("it has not answered an earlier request"));
        }
        Future<T> response = network.send(brokerId, request);
        unanswered.put(brokerId, response);
        return response.onComplete(ended -> unanswered.remove(brokerId, response));
    }
}
