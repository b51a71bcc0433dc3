package io.highwater.broker.boot;

import io.vertx.core.Future;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Lets the main thread wait for the results of other threads. A long wait logs what it is for, and its limit. */
final class Waits {
    /** The time between two log lines about one wait. */
    static final long REPORT_INTERVAL_MS = 5_000;

    /** Max time for opening a socket. It takes milliseconds, but minutes on a machine that is starved of CPU. */
    static final long OPEN_SOCKET_MS = 600_000;

    /** How often a wait checks its limit, and for a stop request. */
    private static final long CHECK_INTERVAL_MS = 50;

    private static final String MAX_STARTUP_TIME = "server.max.startup.time.ms";

    private final StopRequest stopRequest;
    private final long maxStartupMs;
    private final LongSupplier clockMs;
    private final Consumer<String> log;
    private final long startMs;

    /** @param maxStartupMs {@code server.max.startup.time.ms}, which counts from now */
    Waits(StopRequest stopRequest, long maxStartupMs, LongSupplier clockMs, Consumer<String> log) {
        this.stopRequest = stopRequest;
        this.maxStartupMs = maxStartupMs;
        this.clockMs = clockMs;
        this.log = log;
        this.startMs = clockMs.getAsLong();
    }

    /** Waits for a socket to open; otherwise as {@link #starting}. */
    void opening(String socket, Future<?> opened) throws IOException {
        whileStarting(() -> socket + " to open", opened.toCompletionStage(), OPEN_SOCKET_MS);
    }

    /**
     * Waits for a step of the start whose time depends on other nodes, or on the size of the logs.
     *
     * @param what follows "waiting for"; asked anew for each log line
     * @throws IOException after a failure, or after {@code server.max.startup.time.ms}
     * @throws StartRefusedException if a stop is requested
     */
    void starting(Supplier<String> what, CompletionStage<?> stage) throws IOException {
        whileStarting(what, stage, Long.MAX_VALUE);
    }

    /**
     * Waits for a step of the stop, or for other work that the limits of the start do not hold for.
     *
     * @throws IOException after a failure or a timeout
     */
    void stopping(Supplier<String> what, CompletionStage<?> stage, long maxMs) throws IOException {
        await(what, stage, maxMs, maxMs + " ms", () -> {});
    }

    private void whileStarting(Supplier<String> what, CompletionStage<?> stage, long maxMs) throws IOException {
        long leftMs = maxStartupMs - (clockMs.getAsLong() - startMs);
        String setting =
                MAX_STARTUP_TIME + (maxStartupMs == Long.MAX_VALUE ? ", which is not set" : "=" + maxStartupMs);
        await(
                what,
                stage,
                Math.min(maxMs, leftMs),
                maxMs < leftMs ? maxMs + " ms" : setting,
                stopRequest::checkWhileStarting);
    }

    private void await(Supplier<String> what, CompletionStage<?> stage, long maxMs, String limit, Runnable check)
            throws IOException {
        CompletableFuture<?> result = stage.toCompletableFuture();
        long beginMs = clockMs.getAsLong();
        long reportedMs = 0;
        check.run();
        while (!completesSoon(result)) {
            check.run();
            long waitedMs = clockMs.getAsLong() - beginMs;
            if (waitedMs >= maxMs) {
                throw new IOException(
                        "gave up waiting for %s after %d ms (limit: %s)".formatted(what.get(), waitedMs, limit));
            }
            if (waitedMs - reportedMs >= REPORT_INTERVAL_MS) {
                reportedMs = waitedMs;
                log.accept("still waiting for %s after %d ms (limit: %s)".formatted(what.get(), waitedMs, limit));
            }
        }
    }

    private static boolean completesSoon(CompletableFuture<?> result) throws IOException {
        try {
            result.get(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw failure(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IOException failure(ExecutionException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        if (cause instanceof RuntimeException runtime) {
            throw runtime;
        }
        return cause instanceof IOException io ? io : new IOException(Reason.of(cause), cause);
    }

    private static IOException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted", e);
    }
}
