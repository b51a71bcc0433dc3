package io.highwater.cli.demo;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Turns the first signal into an interrupt of the demo's thread, and keeps the JVM until that has cleaned up. It is a
 * shutdown hook, so further signals change nothing.
 */
public final class DemoSignal {
    private static final long MAX_CLEAN_UP_MINUTES = 5;

    /** Ctrl-C also reaches the demo's children, whose end can be seen before the signal. */
    private static final long MAX_DELAY_MS = 300;

    private final Thread demo = Thread.currentThread();
    private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    public void install() {
        Runtime.getRuntime().addShutdownHook(Threads.create("demo-signal", this::onShutdown));
    }

    /** Whether a signal has ended the demo. Its thread is not interrupted after this call. */
    public boolean hasCome() {
        boolean hasCome =
                Clock.SYSTEM.completeOnTimeout(signalled, false, MAX_DELAY_MS).join();
        synchronized (this) {
            boolean unused = Thread.interrupted();
        }
        return hasCome;
    }

    public void onCleanedUp(int code) {
        exitCode.complete(code);
    }

    private void onShutdown() {
        synchronized (this) {
            if (signalled.complete(true)) {
                demo.interrupt();
            }
        }
        Runtime.getRuntime()
                .halt(Clock.SYSTEM
                        .completeOnTimeout(exitCode, 1, TimeUnit.MINUTES.toMillis(MAX_CLEAN_UP_MINUTES))
                        .join());
    }
}
