package io.highwater.coordination.runtime;

import io.highwater.scheduling.Threads;
import org.apache.kafka.server.util.timer.SystemTimer;

/** Kafka's timer with a thread that sleeps until a task is due. Kafka's own thread wakes up five times a second. */
final class SleepingTimer extends SystemTimer {
    private final Thread thread;

    SleepingTimer(String name) {
        super(name);
        thread = Threads.create(name + "-reaper", this::advance);
        thread.start();
    }

    private void advance() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                advanceClock(Long.MAX_VALUE);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        super.close();
    }
}
