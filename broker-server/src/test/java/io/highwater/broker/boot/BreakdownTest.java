package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.scheduling.Clock;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** A node that cannot trust its own state stops like a crash, and others in its JVM go on. */
class BreakdownTest {
    private static final String FAULT = "a fault occurred in an unsafe memory access operation";

    @TempDir
    private Path directory;

    private final StopRequest stop = new StopRequest();

    /** Where the error arrives. */
    private enum Place {
        END_OF_LOOP(loop -> {
            var unused = ((EventExecutor) loop).shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }),
        TASK_OF_NETTY(loop -> loop.execute(BreakdownTest::fail)),
        DISK_WORKER(loop -> loop.execute(() -> {
            try (DiskWorkers disk = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM)) {
                var unused = disk.run(BreakdownTest::fail);
            }
        })),
        CAUSE_IN_A_LOG_LINE(loop -> loop.execute(() -> LoggerFactory.getLogger("a.library")
                .warn("went on", new CompletionException(new InternalError(FAULT)))));

        @SuppressWarnings("ImmutableEnumChecker")
        private final Consumer<Executor> cause;

        Place(Consumer<Executor> cause) {
            this.cause = cause;
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("portable")
    void theNodeStopsByItselfWithoutMarkingItsDirectoryClean(Place place) {
        Broker broker = start("a", stop);

        place.cause.accept(broker.inside().eventLoops().get(0));

        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        StartChecks.report(config("a"), false, null).problems().isEmpty()); // it is not locked
        broker.stop();
        assertThat(stop.exitCode()).isEqualTo(1);
        assertThat(stop.fault()).contains(place == Place.END_OF_LOOP ? "an event loop has ended" : FAULT);
        assertThat(directory.resolve("a/.kafka_cleanshutdown")).doesNotExist();
    }

    @Test
    void anotherNodeOfTheJvmGoesOn() {
        Broker broken = start("a", stop);
        Broker other = start("b", new StopRequest());

        Place.TASK_OF_NETTY.cause.accept(broken.inside().eventLoops().get(0));
        stop.breakdown().toCompletableFuture().join();
        broken.stop();
        other.stop();

        assertThat(other.isBroken()).isFalse();
        assertThat(directory.resolve("b/.kafka_cleanshutdown")).exists();
    }

    @Test
    void aNodeWithAFatalErrorIsNeitherHealthyNorReady() throws IOException {
        Broker broker = start("a", stop);
        try {
            assertThat(status(broker, "/healthz")).isEqualTo(200);

            stop.byFault("no log directory can be used any more", null);

            assertThat(List.of(status(broker, "/healthz"), status(broker, "/readyz")))
                    .containsOnly(503);
        } finally {
            broker.stop();
        }
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void aBreakdownEndsAnOrderlyStopThatHangs() {
        List<String> ran = new CopyOnWriteArrayList<>();
        CountDownLatch end = new CountDownLatch(1);
        StartSteps steps = TestSteps.until(stop);
        steps.done("logs", () -> ran.add("marked clean"), () -> ran.add("abandoned"));
        steps.done("listeners", () -> {
            stop.byBreakdown("an event loop has ended", null);
            end.await();
        });
        stop.bySignal();

        steps.undo();
        end.countDown();

        assertThat(ran).containsExactly("abandoned");
        assertThat(stop.exitCode()).isEqualTo(1);
    }

    private static void fail() {
        throw new InternalError(FAULT);
    }

    private static int status(Broker broker, String path) throws IOException {
        URI url = URI.create("http://127.0.0.1:" + broker.ports().get("highwater.http.port") + path);
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private Broker start(String name, StopRequest request) {
        return Broker.start(config(name), "a test", request);
    }

    private BrokerConfig config(String name) {
        try {
            return BrokerConfig.load(
                    null,
                    Map.of(
                            "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                            "highwater.http.port", "0",
                            "log.dirs", directory.resolve(name).toString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
