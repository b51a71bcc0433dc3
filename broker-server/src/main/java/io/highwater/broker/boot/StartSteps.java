package io.highwater.broker.boot;

import io.highwater.scheduling.Stopwatch;
import io.highwater.scheduling.Threads;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The completed steps of a start, and how to undo each of them. Used by one thread at a time. */
final class StartSteps {
    private static final Logger LOG = LoggerFactory.getLogger(StartSteps.class);

    /** Steps that take this long to undo are named in the log. */
    static final long SLOW_MS = 500;

    /** Max time for undoing all steps. It ends a stop that hangs, in a plug-in for example. */
    static final long MAX_STOP_MS = 1_800_000;

    /** Max time for one step after a breakdown. It may wait for a thread that has ended, and the others must follow. */
    static final long MAX_BROKEN_STEP_MS = 2_000;

    private final Deque<Step> done = new ArrayDeque<>();
    private final Stopwatch starting = new Stopwatch();
    private final StopRequest stopRequest;
    private final Waits waits;
    private volatile String stopping = "the node";

    /** @param stopRequest checked after each step */
    StartSteps(StopRequest stopRequest, Waits waits) {
        this.stopRequest = stopRequest;
        this.waits = waits;
    }

    /** How one step is undone. */
    @FunctionalInterface
    interface Undo {
        void run() throws Exception;
    }

    /** @param abandon how it ends in a simulated crash */
    private record Step(String name, Undo undo, Undo abandon) {}

    /**
     * Adds a completed step.
     *
     * @throws StartRefusedException if a stop is requested; then the next step must not begin
     */
    void done(String name, Undo undo) {
        done(name, undo, undo);
    }

    /**
     * As {@link #done(String, Undo)}.
     *
     * @param abandon how to end it in a simulated crash
     */
    void done(String name, Undo undo, Undo abandon) {
        add(new Step(name, undo, abandon));
        stopRequest.checkWhileStarting();
    }

    /** As {@link #done(String, Undo)}, for one of several steps that were completed together: it ends no start. */
    void add(String name, Undo undo) {
        add(new Step(name, undo, undo));
    }

    private void add(Step step) {
        done.push(step);
        LOG.debug("started {}, {} ms after the begin of the start", step.name, starting.elapsedMs());
    }

    /** Undoes all steps, the last one first. Failures are logged. Blocks. Idempotent. */
    void undo() {
        undo(Level.INFO, Step::undo);
    }

    /** Like {@link #undo()}, but without log lines, because a refused start should only print its reason. */
    void undoQuietly() {
        undo(Level.DEBUG, Step::undo);
    }

    /** Ends all steps like a crash of the process. */
    void abandon() {
        undo(Level.DEBUG, Step::abandon);
    }

    private synchronized void undo(Level level, Function<Step, Undo> way) {
        if (done.isEmpty()) {
            return;
        }
        List<Step> steps = List.copyOf(done);
        done.clear();
        // On another thread, so that this one can report a step that takes long.
        CompletableFuture<Void> undone =
                CompletableFuture.runAsync(() -> undo(steps, level, way), StartSteps::runAside);
        boolean interrupted = Thread.interrupted(); // an interrupted start must be undone too
        try {
            waits.stopping(() -> stopping + " to stop", undone, MAX_STOP_MS);
        } catch (IOException e) {
            LOG.error("the node has not stopped cleanly: {}", Reason.of(e), e);
            stopRequest.onTimeout(Reason.of(e));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void undo(List<Step> steps, Level level, Function<Step, Undo> way) {
        Stopwatch all = new Stopwatch();
        List<String> slow = new ArrayList<>();
        for (Step step : steps) {
            stopping = step.name;
            Stopwatch one = new Stopwatch();
            try {
                undo(step, way);
                long tookMs = one.elapsedMs();
                LOG.debug("stopped {} ({} ms)", step.name, tookMs);
                if (tookMs >= SLOW_MS) {
                    slow.add(step.name + " " + tookMs + " ms");
                }
            } catch (Exception e) {
                LOG.warn("could not stop {} cleanly ({} ms)", step.name, one.elapsedMs(), e);
            }
        }
        LOG.atLevel(level)
                .log("stopped after {} ms{}", all.elapsedMs(), slow.isEmpty() ? "" : ": " + String.join(", ", slow));
    }

    /** After a breakdown, even one during this step, nothing more is written and no step is awaited for long. */
    private void undo(Step step, Function<Step, Undo> way) throws Exception {
        FutureTask<@Nullable Void> task = new FutureTask<>(() -> {
            (stopRequest.isBroken() ? step.abandon : way.apply(step)).run();
            return null;
        });
        runAside(task);
        while (true) {
            try {
                task.get(MAX_BROKEN_STEP_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                if (stopRequest.isBroken()) {
                    throw e;
                }
            }
        }
    }

    /** Runs work on a thread of its own, which does not keep the JVM alive. */
    static void runAside(Runnable work) {
        Threads.start("highwater-stop", work);
    }
}
