package io.highwater.broker.net;

import io.highwater.broker.metrics.NetworkMetrics;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ClientInformation;

/** The name and version of a client's software, which it can send once. Used on the event loop of the connection. */
final class ClientSoftware {
    private static final AttributeKey<AtomicReference<ClientInformation>> SOFTWARE =
            AttributeKey.valueOf(ClientSoftware.class, "software");

    /** An idle connection is in no account, so it keeps only so much of each text of its client. */
    static final int MAX_KEPT_CHARACTERS = 1_000;

    private final NetworkMetrics metrics;
    private final String listener;
    private boolean known;

    ClientSoftware(NetworkMetrics metrics, String listener) {
        this.metrics = metrics;
        this.listener = listener;
    }

    /** Tells any thread what the client has sent by then. Does not keep the channel in memory. */
    static Supplier<ClientInformation> of(Channel channel) {
        AtomicReference<ClientInformation> software = new AtomicReference<>(ClientInformation.EMPTY);
        channel.attr(SOFTWARE).set(software);
        return software::get;
    }

    /** The part of a client's id, software name or version that stays with its connection. */
    static String kept(String text) {
        return text.length() <= MAX_KEPT_CHARACTERS ? text : text.substring(0, MAX_KEPT_CHARACTERS);
    }

    /** Counts the client until its connection ends. Only the first name counts. */
    void isCalled(String name, String version, Channel channel) {
        if (!known && !name.isEmpty()) {
            known = true;
            channel.attr(SOFTWARE).get().set(new ClientInformation(kept(name), kept(version)));
            Runnable onClosed = metrics.calledItself(kept(name), kept(version), listener);
            channel.closeFuture().addListener(closed -> onClosed.run());
        }
    }
}
