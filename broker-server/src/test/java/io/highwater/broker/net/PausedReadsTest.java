package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.EpollHangUps;
import io.netty.channel.epoll.EpollSocketChannel;
import io.vertx.core.internal.VertxInternal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PausedReadsTest {
    @Test
    void aResetNeitherClosesAPausedChannelNorKeepsItsLoopBusy() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        var refusing =
                new BoundedReads(new FixedRecvByteBufAllocator(100), () -> 1, () -> attempts.incrementAndGet() > 0);
        try (NetworkFixture network = new NetworkFixture();
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assumeTrue(network.vertx.isNativeTransportEnabled());
            Channel channel = new Bootstrap()
                    .group(((VertxInternal) network.vertx).nettyEventLoopGroup())
                    .channel(EpollSocketChannel.class)
                    .option(ChannelOption.AUTO_READ, false)
                    .option(ChannelOption.RECVBUF_ALLOCATOR, refusing)
                    .handler(new PausedReads(() -> false))
                    .connect(peer.getLocalSocketAddress())
                    .sync()
                    .channel();
            channel.eventLoop().submit(() -> EpollHangUps.ignore(channel)).get();

            new WireClient(peer.accept()).reset();
            await().until(() -> attempts.get() > 0);
            network.awaitLoops();

            assertThat(channel.isActive()).isTrue();
            assertThat(attempts).hasValueLessThan(5);
        }
    }
}
