package io.highwater.broker.coordinator.share;

import io.highwater.scheduling.Deadlines;
import java.util.function.BiConsumer;

/** A deadline that runs a task, which must not wait. */
final class Alarm extends Deadlines.Deadline {
    private final Runnable task;

    Alarm(Runnable task) {
        this.task = task;
    }

    /** Sets an alarm for each task, with a delay in milliseconds. */
    static BiConsumer<Long, Runnable> timerOf(Deadlines deadlines) {
        return (delayMs, task) -> deadlines.set(new Alarm(task), delayMs);
    }

    @Override
    public void onPassed() {
        task.run();
    }
}
