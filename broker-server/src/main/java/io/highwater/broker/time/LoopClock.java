package io.highwater.broker.time;

import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A node's clock, whose timers are those of Vert.x. A task runs on the event loop that has set its timer, and must not
 * wait. After the event loops have stopped, no task runs. Any thread.
 */
public record LoopClock(Vertx vertx, Clock clock) implements Clock {
    @Override
    public long wallMs() {
        return clock.wallMs();
    }

    @Override
    public long monotonicMs() {
        return clock.monotonicMs();
    }

    @Override
    public long nanos() {
        return clock.nanos();
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        ContextInternal context = (ContextInternal) vertx.getOrCreateContext();
        try {
            var timer = clock.schedule(
                    context.nettyEventLoop(), () -> context.emit(due -> task.run()), delayMs, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException stopped) {
            return () -> {};
        }
    }

    /** Completes after the delay. */
    public Future<Void> pause(long delayMs) {
        Promise<Void> passed = Promise.promise();
        after(delayMs, passed::complete);
        return passed.future();
    }
}
