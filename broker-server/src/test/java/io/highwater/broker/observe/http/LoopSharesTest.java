package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.security.RefusedClientLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoopSharesTest {
    private final AtomicLong nowNanos = new AtomicLong(Long.MAX_VALUE - 5); // it wraps around
    private final LoopShares shares = new LoopShares(new RefusedClientLog("closed"), nowNanos::get);
    private final InetAddress greedy = InetAddress.getByName("192.0.2.1");
    private final InetAddress other = InetAddress.getByName("192.0.2.2");

    LoopSharesTest() throws UnknownHostException {}

    @Test
    void aClientThatTakesAllItCanGetsAQuarterAndOthersAreNotRefused() {
        long readNanos = TimeUnit.MILLISECONDS.toNanos(10);
        long usedNanos = 0;
        for (int turn = 0; turn < 10_000; turn++) {
            if (shares.waitNanos(greedy) == 0) {
                shares.charge(greedy, readNanos);
                usedNanos += readNanos;
            }
            nowNanos.addAndGet(readNanos);
            assertThat(shares.waitNanos(other)).isZero();
        }

        assertThat(TimeUnit.NANOSECONDS.toSeconds(usedNanos)).isBetween(25L, 26L);
    }

    @Test
    void aFewSlowFirstRequestsAreNoFlood() {
        for (int kind = 0; kind < 5; kind++) {
            shares.charge(other, TimeUnit.SECONDS.toNanos(3));
        }

        assertThat(shares.waitNanos(other)).isZero();
    }

    @Test
    void aLongRestDoesNotAllowALongerBurst() {
        shares.charge(greedy, 1);
        nowNanos.addAndGet(TimeUnit.DAYS.toNanos(1));
        use(11);

        assertThat(shares.waitNanos(greedy)).isPositive();
    }

    @Test
    void whatAnAddressSendsBeyondItsShareWaitsAndArrivesInOrder() {
        EmbeddedChannel connection = new EmbeddedChannel(shares.meter(greedy));
        EmbeddedChannel ofOther = new EmbeddedChannel(shares.meter(other));
        use(11);

        connection.writeInbound(Unpooled.copyInt(1), Unpooled.copyInt(2));
        ofOther.writeInbound(Unpooled.copyInt(9));

        assertThat(ofOther.inboundMessages()).hasSize(1);
        assertThat(connection.inboundMessages()).isEmpty();
        assertThat(shares.isRefused(greedy)).isFalse();
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        connection.writeInbound(Unpooled.copyInt(3));
        for (int turn = 0; turn < 3; turn++) {
            connection.advanceTimeBy(1, TimeUnit.SECONDS);
            connection.runScheduledPendingTasks();
        }
        assertThat(connection.inboundMessages())
                .map(bytes -> ((ByteBuf) bytes).getInt(0))
                .containsExactly(1, 2, 3);
    }

    @Test
    void anAddressThatGoesOnWithoutWaitingLosesConnectionsAndItsBytesAreFreed() {
        EmbeddedChannel connection = new EmbeddedChannel(shares.meter(greedy));
        ByteBuf first = Unpooled.buffer(LoopShares.MAX_WAITING_BYTES).writeInt(1);
        use(16);

        connection.writeInbound(first);
        assertThat(connection.isActive()).isTrue();
        EmbeddedChannel second = new EmbeddedChannel(shares.meter(greedy));
        second.writeInbound(Unpooled.copyInt(2));

        assertThat(second.isActive()).isFalse();
        assertThat(shares.isRefused(greedy)).isTrue();
        // Unlike the channel's own close, this leaves the tasks of its loop.
        ChannelFuture unused = connection.pipeline().close();
        connection.advanceTimeBy(1, TimeUnit.MINUTES);
        connection.runScheduledPendingTasks();
        assertThat(first.refCnt()).isZero();
    }

    @Test
    void withinItsBurstAnAddressStillLetsOthersHaveATurn() {
        EmbeddedChannel connection = new EmbeddedChannel(shares.meter(greedy));
        use(1);

        connection.pipeline().fireChannelRead(Unpooled.copyInt(1));

        assertThat(connection.inboundMessages()).isEmpty();
        connection.runScheduledPendingTasks();
        assertThat(connection.inboundMessages()).hasSize(1);
    }

    @Test
    void theWaitingBytesOfOneAddressCostAnotherNoConnection() {
        use(16);
        new EmbeddedChannel(shares.meter(greedy))
                .writeInbound(Unpooled.buffer(LoopShares.MAX_WAITING_BYTES).writeInt(1));
        EmbeddedChannel connection = new EmbeddedChannel(shares.meter(other));
        shares.charge(other, LoopShares.MAX_READ_NANOS);

        connection.writeInbound(Unpooled.copyInt(1), Unpooled.copyInt(2));

        assertThat(connection.inboundMessages()).hasSize(2);
    }

    @Test
    void encryptingAnswersCountsAndWaitsToo() {
        var encryption = new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {
                nowNanos.addAndGet(LoopShares.MAX_READ_NANOS);
                context.flush();
            }
        };
        EmbeddedChannel connection = new EmbeddedChannel(encryption, shares.flushMeter(greedy));

        for (int answer = 0; answer < 30; answer++) {
            ChannelFuture unused = connection.writeAndFlush(answer);
            connection.runScheduledPendingTasks();
        }

        assertThat(connection.outboundMessages()).hasSizeBetween(10, 20);
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        connection.advanceTimeBy(1, TimeUnit.SECONDS);
        connection.runScheduledPendingTasks();
        assertThat(connection.outboundMessages()).hasSize(30);
    }

    @Test
    void theReasonForAClosingIsSentBeyondTheShareToo() {
        EmbeddedChannel connection = new EmbeddedChannel(shares.flushMeter(greedy));
        use(16);
        ChannelFuture unused = connection.writeAndFlush("no room");

        LoopShares.flushAtOnce(connection);

        assertThat(connection.outboundMessages()).containsExactly("no room");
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

    private void use(int longestReads) {
        for (int read = 0; read < longestReads; read++) {
            shares.charge(greedy, LoopShares.MAX_READ_NANOS);
        }
    }
}
