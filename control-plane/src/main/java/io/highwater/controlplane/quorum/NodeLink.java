package io.highwater.controlplane.quorum;

import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.RequestCompletionHandler;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/** The connection of a {@link NodeClient} to one node, which it gives up if it is silent. Owned by the client's thread. */
final class NodeLink {
    /** A connection that has been idle for longer may be dead. */
    static final int TRUSTED_MS = 250;

    private final KafkaClient network;
    private final Requests requests;
    private final int requestTimeoutMs;
    private final AnswerTimeout timeout = new AnswerTimeout();
    private Phase phase = Phase.CONNECTING;
    private int inFlight;

    /** When the handshake began, or the last response came. */
    private long heardAtMs;

    /** The kind of requests, which decides how a dead connection is found. */
    enum Requests {
        /** They have a short timeout of their own. */
        TIMED,

        /** They may be sent again, so they fail after the {@link AnswerTimeout}. */
        REPEATABLE,

        /** They must not be sent again lightly. So they get their whole time, but an idle connection is tested first. */
        UNREPEATABLE
    }

    private enum Phase {
        CONNECTING,

        /** Encryption, login and API versions. */
        HANDSHAKE,
        READY,
        TESTING,

        /** This side has closed the connection, and no new attempt has begun. */
        GIVEN_UP
    }

    NodeLink(KafkaClient network, Requests requests, int requestTimeoutMs) {
        this.network = network;
        this.requests = requests;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    /** Whether a request can be sent now. If not, works towards that; call it again after each poll. */
    boolean prepare(Node node, long nowMs) {
        if (phase == Phase.TESTING) {
            return false;
        }
        if (!network.ready(node, nowMs)) {
            if (inFlight == 0) {
                watchSetup(node, nowMs);
            }
            return false;
        }
        boolean wasIdle = phase == Phase.READY && inFlight == 0 && nowMs - heardAtMs > TRUSTED_MS;
        if (wasIdle && requests == Requests.UNREPEATABLE) {
            phase = Phase.TESTING;
            send(node, new ApiVersionsRequest.Builder(), shortTimeoutMs(nowMs), nowMs, response -> {});
            return false;
        }
        phase = Phase.READY;
        return true;
    }

    /** The network client limits the time to connect, but not that of the handshake. */
    private void watchSetup(Node node, long nowMs) {
        boolean isConnected = network.pollDelayMs(node, nowMs) == Long.MAX_VALUE;
        if (!isConnected) {
            if (!network.connectionFailed(node)) {
                phase = Phase.CONNECTING;
            }
        } else if (phase != Phase.HANDSHAKE) {
            phase = Phase.HANDSHAKE;
            heardAtMs = nowMs;
        } else if (nowMs - heardAtMs >= handshakeTimeoutMs(nowMs)) {
            phase = Phase.GIVEN_UP;
            timeout.onTimedOut(nowMs);
            network.disconnect(node.idString());
        }
    }

    /** Sends a request, after {@link #prepare} has allowed it. */
    void send(Node node, AbstractRequest.Builder<?> request, long nowMs, RequestCompletionHandler handler) {
        send(node, request, requests == Requests.REPEATABLE ? shortTimeoutMs(nowMs) : requestTimeoutMs, nowMs, handler);
    }

    /** The waiting requests have failed, because there is no connection. */
    void onNoConnection() {
        if (phase == Phase.CONNECTING) {
            timeout.onUnreachable();
        }
        phase = Phase.GIVEN_UP;
    }

    private void send(
            Node node,
            AbstractRequest.Builder<?> request,
            int timeoutMs,
            long nowMs,
            RequestCompletionHandler handler) {
        inFlight++;
        RequestCompletionHandler counting = response -> {
            onResponse(response);
            handler.onComplete(response);
        };
        network.send(network.newClientRequest(node.idString(), request, nowMs, true, timeoutMs, counting), nowMs);
    }

    private void onResponse(ClientResponse response) {
        inFlight--;
        heardAtMs = response.receivedTimeMs();
        if (!response.wasDisconnected()) {
            phase = Phase.READY;
            timeout.onAnswered(response.requestLatencyMs(), heardAtMs);
        } else if (phase != Phase.GIVEN_UP) {
            phase = Phase.GIVEN_UP;
            if (response.wasTimedOut()) {
                timeout.onTimedOut(heardAtMs);
            }
        }
    }

    private int shortTimeoutMs(long nowMs) {
        return Math.min(requestTimeoutMs, timeout.timeoutMs(nowMs));
    }

    private int handshakeTimeoutMs(long nowMs) {
        return Math.max(timeout.timeoutMs(nowMs), requests == Requests.TIMED ? requestTimeoutMs : 0);
    }
}
