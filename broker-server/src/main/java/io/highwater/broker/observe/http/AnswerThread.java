package io.highwater.broker.observe.http;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Timers;
import java.util.concurrent.Executor;

/**
 * The one thread that computes answers and writes them as JSON, so that event loops only send them. It starts with its
 * first task. Any thread may use it.
 */
public final class AnswerThread implements Executor, AutoCloseable {

    private final Timers executor;
    private final Clock clock;
    private final TurnQueue writes;

    /** No thread yet. */
    public AnswerThread(Clock clock) {
        this.clock = clock;
        writes = new TurnQueue(1, clock.delayed(MemoryBudget.TICK_MS));
        executor = new Timers("highwater-answers", clock);
    }

    /** That of its node. */
    public Clock clock() {
        return clock;
    }

    /** Runs it soon; not if this is closed. */
    @Override
    public void execute(Runnable task) {
        after(0, task);
    }

    /**
     * Runs a task that writes an answer, in its client's turn and when there is room or the client has gone. Many
     * answers are computed at once, so without this they could all be added to a pool that had room for one.
     */
    public void whenRoom(ClientAccount client, Runnable write) {
        var unused = writes.ask(
                client.line(),
                () -> client.isGone() || client.hasRoom(),
                turn -> execute(() -> {
                    try {
                        write.run();
                    } finally {
                        turn.end();
                    }
                }));
    }

    /** Runs it again and again, that long after the end of each run, until the result is run or this is closed. */
    public Runnable every(long periodMs, Runnable task) {
        return executor.every(periodMs, periodMs, task);
    }

    /** Runs it once after that time; not if this is closed. */
    public void after(long delayMs, Runnable task) {
        executor.after(delayMs, task);
    }

    /** Ends the thread; what it has not begun is dropped. It is not interrupted: that would close a log that it reads. */
    @Override
    public void close() {
        executor.getQueue().clear();
        executor.shutdown();
    }
}
