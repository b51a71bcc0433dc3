package io.highwater.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HostResolverTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void aSlowNameTakesOneWorkerAndDelaysNoOtherName() {
        CompletableFuture<InetAddress[]> slow = new CompletableFuture<InetAddress[]>().orTimeout(30, TimeUnit.SECONDS);
        HostResolver hosts = new HostResolver(
                vertx, host -> host.equals("slow.test") ? slow.join() : InetAddress.getAllByName("127.0.0.2"));

        List<Future<String>> waiting =
                Stream.generate(() -> hosts.resolve("slow.test")).limit(100).toList();

        assertThat(hosts.resolve("fast.test").await()).isEqualTo("127.0.0.2");
        assertThat(slow.complete(new InetAddress[] {InetAddress.getLoopbackAddress()}))
                .isTrue();
        assertThat(waiting)
                .extracting(address -> address.await())
                .containsOnly(InetAddress.getLoopbackAddress().getHostAddress());
    }

    @Test
    void aNameIsLookedUpAgainAfterAFailureAndAfterASuccess() {
        AtomicInteger lookups = new AtomicInteger();
        HostResolver hosts = new HostResolver(vertx, host -> {
            if (lookups.incrementAndGet() == 1) {
                throw new UnknownHostException("not yet");
            }
            return InetAddress.getAllByName("127.0.0." + lookups);
        });

        assertThatThrownBy(() -> hosts.resolve("moving.test").await())
                .hasMessage("cannot resolve moving.test (not yet)");
        assertThat(hosts.resolve("moving.test").await()).isEqualTo("127.0.0.2");
        assertThat(hosts.resolve("moving.test").await()).isEqualTo("127.0.0.3");
    }

    @Test
    void allAddressesOfANameAreTried() {
        HostResolver hosts = new HostResolver(vertx, host ->
                new InetAddress[] {InetAddress.getAllByName("127.0.0.2")[0], InetAddress.getAllByName("127.0.0.3")[0]});

        Future<String> connected = hosts.connect(
                "two.test",
                address -> address.endsWith(".2") ? Future.failedFuture("refused") : Future.succeededFuture(address));

        assertThat(connected.await()).isEqualTo("127.0.0.3");
    }
}
