package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.security.RefusedClientLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each read takes a whole turn. The first connection of a test has the loop, and the test begins its rounds. */
class HttpTurnsTest {
    private final AtomicLong nowNanos = new AtomicLong(Long.MAX_VALUE - 5); // it wraps around
    private final HttpTurns turns = new HttpTurns(new RefusedClientLog("closed"), nowNanos::get);
    private final InetAddress busy = NetUtil.createInetAddressFromIpAddressString("192.0.2.1");
    private final InetAddress other = NetUtil.createInetAddressFromIpAddressString("192.0.2.2");

    @Test
    void anAddressGetsEveryRoundInOrderAndAnotherOvertakesIt() {
        EmbeddedChannel connection = reading(busy);
        EmbeddedChannel ofOther = reading(other);

        for (int request = 0; request < 1_000; request++) {
            connection.pipeline().fireChannelRead(Unpooled.copyInt(request));
        }
        ofOther.pipeline().fireChannelRead(Unpooled.copyInt(-1));

        assertThat(connection.inboundMessages()).hasSize(1);
        assertThat(ofOther.inboundMessages()).hasSize(1);
        for (int round = 1; round < 1_000; round++) {
            connection.runScheduledPendingTasks();
        }
        assertThat(connection.inboundMessages())
                .map(bytes -> ((ByteBuf) bytes).getInt(0))
                .hasSize(1_000)
                .isSorted();
    }

    @Test
    void anAddressThatSendsFarAheadLosesConnectionsAndItsBytesAreFreed() {
        EmbeddedChannel connection = reading(busy);
        EmbeddedChannel second = reading(busy);
        EmbeddedChannel ofOther = reading(other);
        ByteBuf large = Unpooled.buffer(HttpTurns.MAX_WAITING_BYTES).writeInt(1);

        connection.pipeline().fireChannelRead(Unpooled.copyInt(0)).fireChannelRead(large);
        second.pipeline().fireChannelRead(Unpooled.copyInt(2));
        ofOther.pipeline().fireChannelRead(Unpooled.copyInt(3)).fireChannelRead(Unpooled.copyInt(4));

        assertThat(connection.isActive()).isTrue();
        assertThat(second.isActive()).isFalse();
        // Unlike the channel's own close, this leaves the tasks of its loop.
        ChannelFuture unused = connection.pipeline().close();
        connection.runScheduledPendingTasks();
        assertThat(large.refCnt()).isZero();
        assertThat(ofOther.inboundMessages()).hasSize(2);
    }

    @Test
    void encryptingAnswersCountsAndWaitsToo() {
        var encryption = new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                nowNanos.addAndGet(ClientTimeSlices.MAX_NANOS);
                context.flush();
            }
        };
        EmbeddedChannel loop = reading(other);
        loop.pipeline().fireChannelRead(Unpooled.copyInt(0));
        EmbeddedChannel connection = new EmbeddedChannel(encryption, turns.flushMeter(busy));

        for (int answer = 0; answer < 3; answer++) {
            ChannelFuture unused = connection.writeAndFlush(answer);
        }

        assertThat(connection.outboundMessages()).containsExactly(0);
        loop.runScheduledPendingTasks();
        assertThat(connection.outboundMessages()).containsExactly(0, 1, 2);
    }

    @Test
    void theReasonForAClosingIsSentOutOfTurn() {
        reading(busy).pipeline().fireChannelRead(Unpooled.copyInt(0));
        EmbeddedChannel connection = new EmbeddedChannel(turns.flushMeter(busy));
        ChannelFuture unused = connection.writeAndFlush("no room");
        assertThat(connection.outboundMessages()).isEmpty();

        HttpTurns.flushAtOnce(connection);

        assertThat(connection.outboundMessages()).containsExactly("no room");
    }

    @Test
    void onlyAHandshakeTooManyClosesOneAndThatIsTheOldestOfTheAddressWithMost() {
        EmbeddedChannel listener = new EmbeddedChannel(turns);
        EmbeddedChannel opened = accept(listener, busy);
        turns.onOpened(opened.pipeline().lastContext());
        ChannelFuture unused = accept(listener, busy).close();
        EmbeddedChannel ofOther = accept(listener, other);
        List<EmbeddedChannel> burst = Stream.generate(() -> accept(listener, busy))
                .limit(HttpTurns.MAX_HANDSHAKES - 1)
                .toList();
        assertThat(burst).allMatch(EmbeddedChannel::isActive);

        EmbeddedChannel tooMany = accept(listener, busy);

        assertThat(burst).filteredOn(each -> !each.isActive()).containsExactly(burst.get(0));
        assertThat(List.of(opened, ofOther, tooMany)).allMatch(EmbeddedChannel::isActive);
    }

    @Test
    void theListeningSocketIsFoundBeforeAnyConnection() throws Exception {
        Vertx vertx = Vertx.vertx();
        try {
            HttpServer server = vertx.createHttpServer(new HttpServerOptions())
                    .requestHandler(request -> {})
                    .listen(0, "127.0.0.1")
                    .await();

            assertThat(AcceptingSocket.of(server).localAddress())
                    .isEqualTo(new InetSocketAddress(NetUtil.LOCALHOST4, server.actualPort()));
        } finally {
            vertx.close().await();
        }
    }

    private EmbeddedChannel reading(InetAddress address) {
        return new EmbeddedChannel(turns.readMeter(address), new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                nowNanos.addAndGet(ClientTimeSlices.MAX_NANOS);
                context.fireChannelRead(message);
            }
        });
    }

    private static EmbeddedChannel accept(EmbeddedChannel listener, InetAddress from) {
        EmbeddedChannel connection = new EmbeddedChannel() {
            @Override
            public SocketAddress remoteAddress() {
                return new InetSocketAddress(from, 1);
            }
        };
        listener.pipeline().fireChannelRead(connection);
        return connection;
    }
}
