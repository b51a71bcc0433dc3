package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loopback loses no packets, so this only reads the options back from the socket. */
@EnabledOnOs(OS.LINUX)
class KeepAliveTest {
    @ParameterizedTest(name = "epoll: {0}")
    @ValueSource(booleans = {true, false})
    void bothTransportsProbeAndOnlySmallRequestsHaveAUserTimeout(boolean epoll) throws IOException {
        Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(epoll));
        try (ScriptedLeader other = new ScriptedLeader()) {
            assumeTrue(vertx.isNativeTransportEnabled() == epoll, "needs epoll");
            NetClient client = vertx.createNetClient();
            NetSocketInternal socket = (NetSocketInternal)
                    client.connect(other.port(), "127.0.0.1").await();
            Channel channel = socket.channelHandlerContext().channel();

            KeepAlive.enable(channel);
            KeepAlive.beforeRequest(channel, KeepAlive.MAX_BUFFERED_BYTES + 1);

            ChannelOption<Integer> idle =
                    epoll ? EpollChannelOption.TCP_KEEPIDLE : NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE);
            assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
            assertThat(channel.config().getOption(idle)).isOne();
            if (epoll) {
                assertThat(channel.config().getOption(EpollChannelOption.TCP_USER_TIMEOUT))
                        .isZero();
                KeepAlive.beforeRequest(channel, KeepAlive.MAX_BUFFERED_BYTES);
                assertThat(channel.config().getOption(EpollChannelOption.TCP_USER_TIMEOUT))
                        .isEqualTo(KeepAlive.DEAD_AFTER_MS);
            }
            client.close().await();
        } finally {
            vertx.close().await();
        }
    }
}
