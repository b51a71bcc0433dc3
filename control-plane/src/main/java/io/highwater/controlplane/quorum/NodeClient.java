package io.highwater.controlplane.quorum;

import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.SteadyTime;
import io.highwater.scheduling.Threads;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.server.fault.FaultHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to other nodes and returns their responses, with one thread, and one connection to each address. Does not
 * retry: if a node cannot be reached, the request fails at once. The thread starts with the first request. If it fails,
 * the control plane fails, too, because this node could not reach any controller.
 */
public final class NodeClient implements AutoCloseable {
    /** The maximum number of unanswered requests. Further ones fail at once. */
    static final int MAX_OUTSTANDING = 10_000;

    /** The network client does not wake up for its timeouts. */
    private static final long CHECK_TIMEOUTS_MS = 200;

    /** The first check after a request comes later, because the quorum's fetches wait for half a second. */
    private static final long FIRST_CHECK_MS = 600;

    private static final Logger LOG = LoggerFactory.getLogger(NodeClient.class);

    private final KafkaClient network;
    private final PeerAddresses peerAddresses;
    private final UnreachableControllers unreachable;
    private final RefusingControllers refusing;
    private final FaultHandler fatal;
    private final Supplier<NodeLink> newLink;
    private final Thread thread;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile boolean closing;

    private final ConcurrentLinkedQueue<Outgoing> handedIn = new ConcurrentLinkedQueue<>();
    private final Set<Outgoing> outstanding = ConcurrentHashMap.newKeySet();
    private final AtomicInteger outstandingCount = new AtomicInteger();

    /** Requests that wait for a connection, by node. Owned by the thread. */
    private final Map<Node, Deque<Outgoing>> unsent = new HashMap<>();

    /** Owned by the thread. */
    private final Map<Node, NodeLink> links = new HashMap<>();

    /** Owned by the thread. */
    private long firstCheckAtMs;

    /** @param fatal called if the thread fails */
    NodeClient(
            String threadName,
            KafkaClient network,
            PeerAddresses peerAddresses,
            UnreachableControllers unreachable,
            RefusingControllers refusing,
            Supplier<NodeLink> newLink,
            FaultHandler fatal) {
        this.network = network;
        this.peerAddresses = peerAddresses;
        this.unreachable = unreachable;
        this.refusing = refusing;
        this.newLink = newLink;
        this.fatal = fatal;
        this.thread = Threads.create(threadName, this::run);
    }

    /**
     * Sends a request. Any thread.
     *
     * @return the response, on this client's thread; fails with {@link DisconnectException} when the node cannot be
     *     reached, does not answer in time or the client is closed, with UnsupportedVersionException when it does not
     *     know the API
     */
    CompletionStage<AbstractResponse> send(Node node, AbstractRequest.Builder<?> request) {
        Outgoing outgoing = new Outgoing(peerAddresses.of(node), request);
        if (outgoing.node.isEmpty()) {
            // Another node may have sent an invalid address. The network client would throw an exception on its thread.
            return CompletableFuture.failedFuture(new DisconnectException("no address of " + node));
        }
        if (outstandingCount.incrementAndGet() > MAX_OUTSTANDING) {
            outstandingCount.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new DisconnectException("more than " + MAX_OUTSTANDING + " requests are waiting for " + node));
        }
        outstanding.add(outgoing);
        if (closing) {
            finish(outgoing, null, closed());
            return outgoing.answer;
        }
        handedIn.add(outgoing);
        if (started.compareAndSet(false, true)) {
            thread.start();
        }
        network.wakeup();
        return outgoing.answer;
    }

    Optional<String> lastRefusal() {
        return refusing.last();
    }

    private void run() {
        try {
            while (!closing) {
                sendAndReceive();
            }
        } catch (Throwable broken) { // also errors: without this thread, no controller can be reached
            if (!closing) {
                fatal.handleFault(thread.getName() + " failed", broken);
            }
        } finally {
            closing = true;
            failOutstanding();
        }
    }

    private void sendAndReceive() {
        for (Outgoing outgoing = handedIn.poll(); outgoing != null; outgoing = handedIn.poll()) {
            unsent.computeIfAbsent(new Address(outgoing.node), node -> new ArrayDeque<>())
                    .add(outgoing);
        }
        long nowMs = SteadyTime.INSTANCE.milliseconds();
        long waitMs = sendReady(nowMs);
        network.poll(waitMs, nowMs);
        failUnreachable();
    }

    private long sendReady(long nowMs) {
        long waitMs = outstanding.isEmpty() ? Long.MAX_VALUE : Math.max(CHECK_TIMEOUTS_MS, firstCheckAtMs - nowMs);
        for (Map.Entry<Node, Deque<Outgoing>> queue : unsent.entrySet()) {
            Node node = queue.getKey();
            while (!queue.getValue().isEmpty()) {
                if (!link(node).prepare(node, nowMs)) {
                    waitMs = Math.min(waitMs, network.connectionDelay(node, nowMs));
                    break;
                }
                unreachable.met(node);
                Outgoing next = queue.getValue().remove();
                link(node).send(node, next.request, nowMs, next::onResponse);
                if (outstanding.size() == 1) {
                    firstCheckAtMs = nowMs + FIRST_CHECK_MS;
                }
            }
        }
        unsent.values().removeIf(Deque::isEmpty);
        return waitMs;
    }

    private NodeLink link(Node node) {
        return links.computeIfAbsent(node, address -> newLink.get());
    }

    private void failUnreachable() {
        Iterator<Map.Entry<Node, Deque<Outgoing>>> queues = unsent.entrySet().iterator();
        while (queues.hasNext()) {
            Map.Entry<Node, Deque<Outgoing>> queue = queues.next();
            Node node = queue.getKey();
            if (network.connectionFailed(node)) {
                link(node).onNoConnection();
                AuthenticationException refused = network.authenticationException(node);
                if (refused == null) {
                    unreachable.missed(node);
                } else {
                    refusing.onFailedLogin(node, refused);
                }
                Exception why = refused != null ? refused : new DisconnectException("cannot connect to " + node);
                queue.getValue().forEach(outgoing -> finish(outgoing, null, why));
                queues.remove();
            }
        }
    }

    private void failOutstanding() {
        outstanding.forEach(outgoing -> finish(outgoing, null, closed()));
    }

    private static DisconnectException closed() {
        return new DisconnectException("the connection was closed by this node");
    }

    private void finish(Outgoing outgoing, @Nullable AbstractResponse answer, @Nullable Exception failure) {
        if (!outstanding.remove(outgoing)) {
            return;
        }
        outstandingCount.decrementAndGet();
        if (failure != null) {
            outgoing.answer.completeExceptionally(failure);
        } else {
            outgoing.answer.complete(answer);
        }
    }

    /** Stops the thread and closes the connections. Requests without a response fail. Waits for the thread. */
    @Override
    public void close() {
        closing = true;
        network.initiateClose();
        if (!started.compareAndSet(false, true)) {
            joinThread();
        }
        failOutstanding();
        try {
            network.close();
        } catch (Exception ignored) {
            LOG.debug("closing {}", thread.getName(), ignored);
        }
    }

    private void joinThread() {
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The network client has one connection for each {@code idString}. If two addresses of a node shared it, the one that
     * leads nowhere would seem to answer, and the other to fail.
     */
    private static final class Address extends Node {
        private final String name;

        Address(Node node) {
            super(node.id(), node.host(), node.port());
            name = node.id() + "@" + node.host() + ":" + node.port();
        }

        @Override
        public String idString() {
            return name;
        }
    }

    private final class Outgoing {
        private final Node node;
        private final AbstractRequest.Builder<?> request;
        private final CompletableFuture<AbstractResponse> answer = new CompletableFuture<>();

        Outgoing(Node node, AbstractRequest.Builder<?> request) {
            this.node = node;
            this.request = request;
        }

        private void onResponse(ClientResponse response) {
            if (response.versionMismatch() != null) {
                finish(this, null, response.versionMismatch());
            } else if (response.authenticationException() != null) {
                refusing.onFailedLogin(node, response.authenticationException());
                finish(this, null, response.authenticationException());
            } else if (response.wasDisconnected() || !response.hasResponse()) {
                finish(this, null, new DisconnectException("lost the connection to " + node));
            } else {
                refusing.onResponse(node, request, response.responseBody());
                finish(this, response.responseBody(), null);
            }
        }
    }
}
