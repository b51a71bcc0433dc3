package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WaitsTest {
    private final StopRequest stop = new StopRequest();
    private final List<String> log = new ArrayList<>();
    private final AtomicLong nowMs = new AtomicLong();
    private final Promise<Void> opened = Promise.promise();

    @Test
    void aStarvedStartWaitsMinutesForASocketAndSaysSo() throws IOException {
        Waits waits = waits(Long.MAX_VALUE, () -> {
            if (log.size() == 3) {
                opened.complete();
            }
        });

        waits.opening("listener CLIENTS", opened.future());

        assertThat(log)
                .last()
                .isEqualTo("still waiting for listener CLIENTS to open after 180000 ms (limit: 600000 ms)");
    }

    @Test
    void aSocketThatNeverOpensIsNamed() {
        assertThatThrownBy(() -> waits(Long.MAX_VALUE, () -> {}).opening("listener CLIENTS", opened.future()))
                .hasMessage("gave up waiting for listener CLIENTS to open after 600000 ms (limit: 600000 ms)");
    }

    @Test
    void theMaxStartupTimeEndsAnyWaitOfTheStart() {
        assertThatThrownBy(() -> waits(200_000, () -> {}).starting(() -> "the logs to open", new CompletableFuture<>()))
                .hasMessageContainingAll("the logs to open", "server.max.startup.time.ms=200000");
    }

    @Test
    void aSignalEndsTheWaitForASocket() {
        assertThatThrownBy(() -> waits(Long.MAX_VALUE, stop::bySignal).opening("listener CLIENTS", opened.future()))
                .isInstanceOf(StartRefusedException.class);
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void aStopThatHangsNamesItsStepAndEnds() {
        CountDownLatch released = new CountDownLatch(1);
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        StartSteps steps = new StartSteps(stop, waits(Long.MAX_VALUE, begun::join));
        steps.done("the replica selector", () -> {
            begun.complete(true);
            released.await();
        });

        steps.undo();
        released.countDown();

        assertThat(log).last().asString().startsWith("still waiting for the replica selector to stop");
    }

    /** A minute passes with each look at the clock. */
    private Waits waits(long maxStartupMs, Runnable afterLine) {
        return new Waits(stop, maxStartupMs, () -> nowMs.addAndGet(60_000), line -> {
            log.add(line);
            afterLine.run();
        });
    }
}
