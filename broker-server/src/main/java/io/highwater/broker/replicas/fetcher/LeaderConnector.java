package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.peer.LinkTimeouts;
import io.highwater.broker.peer.PeerConnection;
import io.highwater.broker.peer.PeerConnector;
import io.highwater.scheduling.Clock;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a fetcher to its leader. If the leader cannot be reached, tries again, and logs that only once: after a
 * timeout at once, otherwise after longer and longer waits. Used on the event loop of the fetcher.
 */
final class LeaderConnector {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderConnector.class);
    private static final short API_VERSIONS_VERSION = 3;

    private final int leaderId;
    private final int number;
    private final Context context;
    private final EventLoop loop;
    private final NetClient client;
    private final PeerConnector peers;
    private final ClusterMetadata metadata;
    private final PeerSettings settings;
    private final Clock clock;
    private final LinkTimeouts timeouts;
    private boolean connecting;
    private boolean closed;
    private boolean loggedUnreachable;
    private int failures;
    private volatile boolean unreachable;

    /** The latest connection, also before the leader has told its versions. */
    private @Nullable PeerConnection latest;

    /** Receives the result of an attempt, on the event loop. */
    interface Outcome {
        void connected(LeaderConnection connection);

        /** The attempt failed, and the wait after it is over. */
        void retry();
    }

    /**
     * The current metadata of the cluster.
     *
     * @param metadataVersion the finalized level of {@code metadata.version}
     * @param brokerEpoch the epoch of this broker's registration
     */
    record ClusterMetadata(Supplier<Short> metadataVersion, LongSupplier brokerEpoch) {}

    /** @param number the number of the fetcher among those of this leader */
    LeaderConnector(
            int leaderId,
            int number,
            Context context,
            EventLoop loop,
            NetClient client,
            PeerConnector peers,
            ClusterMetadata metadata,
            PeerSettings settings,
            Clock clock) {
        this.leaderId = leaderId;
        this.number = number;
        this.context = context;
        this.loop = loop;
        this.client = client;
        this.peers = peers;
        this.metadata = metadata;
        this.settings = settings;
        this.clock = clock;
        this.timeouts = peers.newTimeouts(settings.socketTimeoutMs());
    }

    int leaderId() {
        return leaderId;
    }

    EventLoop loop() {
        return loop;
    }

    long brokerEpoch() {
        return metadata.brokerEpoch().getAsLong();
    }

    /** See {@link ReplicaFetchers#unreachableLeaders}. Any thread. */
    boolean isUnreachable() {
        return unreachable;
    }

    /** Whether a connection or an attempt has failed since the last useful response. */
    boolean hasFailed() {
        return failures > 0;
    }

    /** Tries to connect once. Does nothing during an attempt or the wait after it. */
    void connect(Outcome outcome) {
        assert loop.inEventLoop();
        if (connecting || closed) {
            return;
        }
        connecting = true;
        Optional<Node> leader = peers.address(leaderId);
        if (leader.isEmpty()) {
            failed(new IOException("its address is unknown"), outcome);
            return;
        }
        PeerConnection.Limits limits = new PeerConnection.Limits(
                "broker-" + settings.nodeId() + "-fetcher-" + number,
                settings.maxAnswerBytes(),
                settings.socketTimeoutMs());
        // A name server may be silent for much longer than an attempt takes.
        Future<?> overdue = loop.schedule(this::onSilence, LinkTimeouts.SILENCE_MS, TimeUnit.MILLISECONDS);
        context.runOnContext(nothing -> peers.connect(client, context, leader.get(), limits, timeouts)
                .onComplete(connected -> {
                    overdue.cancel(false);
                    if (connected.succeeded()) {
                        onConnected(connected.result(), outcome);
                    } else {
                        failed(connected.cause(), outcome);
                    }
                }));
    }

    /** An existing connection was lost. */
    void onConnectionLost(IOException cause, Outcome outcome) {
        if (failures == 0) {
            LOG.info("{} has lost its connection: {}", this, cause.getMessage());
        }
        connecting = true;
        retryLater(cause, outcome);
    }

    /** A fetch response could be used. Only this ends a series of failures. */
    void onUsefulResponse() {
        timeouts.onUsefulResponse();
        if (loggedUnreachable) {
            LOG.info("{} is connected again", this);
        }
        loggedUnreachable = false;
        failures = 0;
        unreachable = false;
    }

    /** No partition is fetched for now, so nothing would show that the leader can be reached again. */
    void onNothingToFetch() {
        unreachable = false;
    }

    /** Stops all attempts, and closes the connection. */
    void close() {
        closed = true;
        if (latest != null) {
            latest.close();
        }
    }

    private void onSilence() {
        unreachable = true;
    }

    private void onConnected(PeerConnection connection, Outcome outcome) {
        if (closed) {
            connection.close();
            return;
        }
        latest = connection;
        connection.closeWhenSilent(timeouts, this::onSilence, () -> unreachable = false);
        ApiVersionsRequestData request =
                new ApiVersionsRequestData().setClientSoftwareName("highwater").setClientSoftwareVersion("0");
        connection.send(ApiKeys.API_VERSIONS, API_VERSIONS_VERSION, request, new PeerConnection.Answer() {
            @Override
            public void received(ApiMessage body) {
                try {
                    FetchVersions versions = FetchVersions.of(
                            (ApiVersionsResponseData) body,
                            metadata.metadataVersion().get());
                    connecting = false;
                    outcome.connected(new LeaderConnection(connection, versions));
                } catch (IOException e) {
                    connection.close();
                    failed(e);
                }
            }

            @Override
            public void failed(IOException cause) {
                failed((Throwable) cause);
            }

            private void failed(Throwable cause) {
                LeaderConnector.this.failed(cause, outcome);
            }
        });
    }

    private void failed(Throwable cause, Outcome outcome) {
        if (closed) {
            return;
        }
        if (!loggedUnreachable) {
            loggedUnreachable = true;
            LOG.warn(
                    "{} cannot connect: {}; next attempts follow at least every {} ms",
                    this,
                    Objects.requireNonNullElse(
                            cause.getMessage(), cause.getClass().getSimpleName()),
                    settings.backoffMs());
        }
        retryLater(cause, outcome);
    }

    private void retryLater(Throwable cause, Outcome outcome) {
        unreachable = true;
        long waitMs = LinkTimeouts.isTimeout(cause) ? 0 : settings.backoff().pauseMs(failures);
        failures++;
        var unused = clock.schedule(
                loop,
                () -> {
                    connecting = false;
                    if (!closed) {
                        outcome.retry();
                    }
                },
                waitMs,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public String toString() {
        return "Fetcher " + number + " of leader " + leaderId;
    }
}
