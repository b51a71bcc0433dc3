package io.highwater.broker.coordinator.share;

import io.highwater.scheduling.Deadlines;

/** A deadline that runs a task, which must not wait. */
final class Alarm extends Deadlines.Deadline {
    private final Runnable task;

    Alarm(Runnable task) {
        this.task = task;
    }

    @Override
    public void onPassed() {
        task.run();
    }
}
