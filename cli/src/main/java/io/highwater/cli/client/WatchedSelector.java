package io.highwater.cli.client;

import io.highwater.broker.boot.Reason;
import io.highwater.controlplane.SteadyTime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** Keeps the cause of the last failed connection, which Kafka's client only logs. */
final class WatchedSelector extends Selector {
    private static final int MAX_CAUSES = 10;

    private final String protocol;
    private @Nullable String lastFailure;

    WatchedSelector(AdminClientConfig config, Metrics metrics, String name, LogContext context) {
        super(NO_IDLE_TIMEOUT_MS, metrics, SteadyTime.INSTANCE, name, channelBuilder(config, context), context);
        protocol = config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG);
    }

    /** Fails as Kafka's clients do, also for a wrong {@code sasl.jaas.config}. */
    private static ChannelBuilder channelBuilder(AdminClientConfig config, LogContext context) {
        try {
            return ClientUtils.createChannelBuilder(config, SteadyTime.INSTANCE, context);
        } catch (IllegalArgumentException e) {
            throw new KafkaException(e.getMessage(), e);
        }
    }

    @Override
    public void connect(String id, InetSocketAddress address, int sendBytes, int receiveBytes) throws IOException {
        lastFailure = null;
        try {
            super.connect(id, address, sendBytes, receiveBytes);
        } catch (IOException e) {
            lastFailure = Reason.of(rootOf(e));
            throw e;
        }
    }

    @Override
    public void poll(long timeoutMs) throws IOException {
        super.poll(timeoutMs);
        disconnected().values().forEach(state -> lastFailure = describe(state));
    }

    /** Whether a close of this connection, also by the end of the process, drops what is not sent yet. */
    void resetAtClose(String id, boolean resets) throws IOException {
        KafkaChannel open = channel(id);
        if (open != null && open.selectionKey().channel() instanceof SocketChannel socket) {
            socket.setOption(StandardSocketOptions.SO_LINGER, resets ? 0 : -1);
        }
    }

    /** Null if the newest connection has not failed. */
    @Nullable
    String lastFailure() {
        return lastFailure;
    }

    private String describe(ChannelState state) {
        if (state.exception() != null) {
            return reasonOf(state.exception());
        }
        if (state.state() == ChannelState.State.NOT_CONNECTED) {
            return "nothing accepts connections there";
        }
        return "the connection was closed "
                + (state.state() == ChannelState.State.AUTHENTICATE
                        ? "during the TLS handshake or the login"
                        : "without an answer")
                + "; the client's security.protocol is " + protocol
                + ", and must be that of the listener (TLS and logins need --command-config FILE)";
    }

    /** The first message and the last one, because Kafka's client wraps the cause in general sentences. */
    static String reasonOf(Throwable failure) {
        String first = Reason.of(failure);
        String last = Objects.requireNonNullElse(rootOf(failure).getMessage(), "");
        return first.contains(last) ? first : first + ": " + last;
    }

    private static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < MAX_CAUSES && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        return root;
    }
}
