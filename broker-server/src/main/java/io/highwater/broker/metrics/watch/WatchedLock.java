package io.highwater.broker.metrics.watch;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A lock that event loops acquire, so it must not be held for long. {@link StallWatch} finds it if it is. Hot. */
public final class WatchedLock extends ReentrantLock {
    private static final long serialVersionUID = 1L;
    private static final long LOOK_MS = 50;

    /**
     * The counters of the thread that holds the lock, so that {@code unlock} need not look them up. Guarded by this
     * lock.
     */
    private transient @Nullable ThreadActivity holder;

    @Override
    public void lock() {
        ThreadActivity here = ThreadActivity.here();
        if (!tryLock()) {
            here.waitsForLock(true);
            super.lock();
            here.waitsForLock(false);
        }
        onLocked(here);
    }

    /** Waits for the lock, but gives up and returns false once the condition holds, or after an interrupt. */
    public boolean lockUnless(BooleanSupplier givesUp) {
        try {
            for (long waitMs = 0; !tryLock(waitMs, TimeUnit.MILLISECONDS); waitMs = LOOK_MS) {
                if (givesUp.getAsBoolean()) {
                    return false;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        onLocked(ThreadActivity.here());
        return true;
    }

    private void onLocked(ThreadActivity here) {
        if (holder != here) { // a write is work for the collector
            holder = here;
        }
        here.locked();
    }

    @Override
    public void unlock() {
        if (holder != null) {
            holder.unlocks();
        }
        super.unlock();
    }
}
