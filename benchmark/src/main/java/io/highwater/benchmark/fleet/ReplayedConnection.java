package io.highwater.benchmark.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/** The connection of one replayed client. After any fault it connects again, and the client goes on where it was. */
final class ReplayedConnection {
    // The defaults of Kafka's consumer.
    private static final int SEND_BUFFER_BYTES = 128 << 10;
    private static final int RECEIVE_BUFFER_BYTES = 64 << 10;
    private static final long TIMEOUT_MS = 30_000;
    private static final long BACKOFF_MS = 100;

    private static final ReplayedRequest API_VERSIONS = new ReplayedRequest(new ApiVersionsRequest.Builder().build());

    private enum State {
        CLOSED,
        /** Includes TLS and the login. */
        CONNECTING,
        WAITING,
        DONE
    }

    private final String id;
    private final ReplayedClient client;
    private final Selector selector;
    private final FaultCounts faults;
    private State state = State.CLOSED;
    private ReplayedRequest sent = API_VERSIONS;

    /** When to connect if it is closed, and else when to give the connection up. */
    private long dueMs = Long.MIN_VALUE;

    ReplayedConnection(String id, ReplayedClient client, Selector selector, FaultCounts faults) {
        this.id = id;
        this.client = client;
        this.selector = selector;
        this.faults = faults;
    }

    boolean isDone() {
        return state == State.DONE;
    }

    void onTick(InetSocketAddress node, long nowMs) throws IOException {
        if (state == State.CONNECTING && selector.isChannelReady(id)) {
            send(API_VERSIONS, nowMs);
        } else if (state == State.CLOSED && nowMs >= dueMs) {
            // A new address, because a login stores the host's name in it, and the certificate has only the number.
            var address = new InetSocketAddress(node.getHostString(), node.getPort());
            selector.connect(id, address, SEND_BUFFER_BYTES, RECEIVE_BUFFER_BYTES);
            enter(State.CONNECTING, nowMs + TIMEOUT_MS);
        } else if (state != State.DONE && nowMs >= dueMs) {
            onLost("timed out while " + state, nowMs);
        }
    }

    void onResponse(ByteBuffer response, long nowMs) {
        int sizeBytes = response.remaining();
        Set<Errors> errors = ResponseBuffers.isKept(sizeBytes) ? sent.errorsIn(response) : Set.of();
        if (!errors.isEmpty() || (sent != API_VERSIONS && !client.onResponse(sizeBytes))) {
            faults.addErrors(1, "a response of " + sizeBytes + " bytes with " + errors);
            close(nowMs);
        } else if (client.isDone()) {
            state = State.DONE;
        } else {
            send(client.nextRequest(), nowMs);
        }
    }

    void onLost(String cause, long nowMs) {
        faults.addLostConnections(1, cause);
        if (state != State.DONE) {
            close(nowMs);
        }
    }

    private void send(ReplayedRequest request, long nowMs) {
        sent = request;
        selector.send(new NetworkSend(id, request.toSend()));
        enter(State.WAITING, nowMs + TIMEOUT_MS);
    }

    private void close(long nowMs) {
        selector.close(id);
        enter(State.CLOSED, nowMs + BACKOFF_MS);
    }

    private void enter(State next, long nextDueMs) {
        state = next;
        dueMs = nextDueMs;
    }
}
