package io.highwater.scheduling;

import org.jspecify.annotations.Nullable;

/** Calls objects after a delay, unless they are cancelled before. Any thread. */
public interface Deadlines extends Scheduler {
    /**
     * An object that can be called after a delay. Created by its owner, so that setting a deadline allocates nothing.
     */
    abstract class Deadline {
        /** Guarded by the wheel. */
        @Nullable
        Deadline previous;

        /** Guarded by the wheel. */
        @Nullable
        Deadline next;

        /** The tick at which it is due; -1 if it is not set. Guarded by the wheel. */
        long dueTick = -1;

        /** The delay is over. Called without locks; must not block. */
        public abstract void onPassed();
    }

    /** Calls {@link Deadline#onPassed} after {@code delayMs} or a little later. It must not be set already. */
    void set(Deadline deadline, long delayMs);

    /** Cancels it. It may still be called if that has just begun. */
    void cancel(Deadline deadline);

    /** The task must not wait. */
    @Override
    default Runnable after(long delayMs, Runnable task) {
        Deadline deadline = new Deadline() {
            @Override
            public void onPassed() {
                task.run();
            }
        };
        set(deadline, delayMs);
        return () -> cancel(deadline);
    }
}
