package io.highwater.broker.interleaving.schedule;

import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/** Stands in for the timer of a coordinator. No timeout passes during a run. */
public final class ThreadlessTimer implements Timer {
    public ThreadlessTimer(String name) {}

    @Override
    public void add(TimerTask task) {}

    @Override
    public boolean advanceClock(long timeoutMs) {
        return false;
    }

    @Override
    public int size() {
        return 0;
    }

    @Override
    public void close() {}
}
