package io.highwater.broker.peer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;

/**
 * Lets TCP close a connection whose other end has not acknowledged anything for 5 s. The operating system of a slow
 * broker still acknowledges, so this suits requests whose response may take any time.
 */
final class KeepAlive {
    static final int DEAD_AFTER_MS = 5_000;

    /** A request of this size fits into the receive buffer of a broker that does not read. */
    static final int MAX_BUFFERED_BYTES = 32 << 10;

    private static final int PROBE_SECONDS = 1;

    /** The first one follows an idle second. */
    private static final int PROBES = 4;

    private KeepAlive() {}

    /** Options that the system lacks are ignored. */
    static void enable(Channel channel) {
        ChannelConfig config = channel.config();
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        if (channel instanceof NioSocketChannel) {
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), PROBE_SECONDS);
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_SECONDS);
            config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
        } else {
            config.setOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_SECONDS);
            config.setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS);
            config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
            config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, DEAD_AFTER_MS);
        }
    }

    /**
     * TCP sends no probes while data is unacknowledged; then only its user timeout acts, which Java NIO lacks. But that
     * also ends a connection whose reader has paused with a full buffer, so it is off for a large request.
     */
    static void beforeRequest(Channel channel, int sizeBytes) {
        if (!(channel instanceof NioSocketChannel) && channel.isOpen()) {
            channel.config()
                    .setOption(
                            EpollChannelOption.TCP_USER_TIMEOUT, sizeBytes <= MAX_BUFFERED_BYTES ? DEAD_AFTER_MS : 0);
        }
    }
}
