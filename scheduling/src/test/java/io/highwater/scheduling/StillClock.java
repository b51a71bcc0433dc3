package io.highwater.scheduling;

import java.util.concurrent.atomic.AtomicLong;

/** A time that stands still until the test advances it. */
final class StillClock implements Clock {
    private final AtomicLong nowMs = new AtomicLong(1_700_000_000_000L);

    @Override
    public long wallMs() {
        return nowMs.get();
    }

    @Override
    public long monotonicMs() {
        return nowMs.get();
    }

    /** Takes no real time. */
    @Override
    public void sleep(long ms) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        advance(ms);
    }

    void advance(long ms) {
        nowMs.addAndGet(ms);
    }
}
