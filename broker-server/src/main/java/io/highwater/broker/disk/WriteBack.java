package io.highwater.broker.disk;

import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Has the system write the new records of one log directory early and in small steps. Otherwise the system collects
 * gigabytes, and then blocks appends. A log is synced when it has enough new bytes, so idle ones cost nothing. Any thread;
 * nothing here waits for the disk. Hot: {@link Log#onAppend}, {@link #waitMs}.
 */
public final class WriteBack {
    /** The time between two rounds, unless the backlog is large. */
    public static final long ROUND_MS = 100;

    /** With this much backlog, a log does not wait for the next round, so that no writer waits for an idle disk. */
    private static final long URGENT_BYTES = WritePace.FREE_BYTES / 2;

    /** What a log has beyond this is backlog. Below, syncs are limited by their number, not by the speed of the disk. */
    private static final long FULL_STEP_BYTES = 1 << 20;

    private static final long MIN_STEP_BYTES = 128 << 10;

    /** The steps of all logs together, unless they have the min size. */
    private static final long ALL_STEPS_BYTES = 256 << 20;

    private final IntSupplier logCount;
    private final Clock clock;

    /** Each log is in it at most once, and not while its sync runs. */
    private final Queue<Log> due = new ConcurrentLinkedQueue<>();

    private final AtomicLong backlogBytes = new AtomicLong();
    private volatile boolean isOn;
    private volatile LongConsumer onDue = withinMs -> {};
    private volatile long stepBytes = FULL_STEP_BYTES;

    /** Guarded by this, as are the fields below. */
    private final ParallelSyncs parallel = new ParallelSyncs();

    private final WriteSpeed speed = new WriteSpeed();
    private int leftInRound;
    private int running;
    private long runningBacklogBytes;
    private long writtenBytes;
    private boolean isStarting;

    /** Whether one sync runs, and no other has run beside it. */
    private boolean isAlone;

    /** @param count of the syncs that ran when it had begun */
    private record Sync(Log log, long bytes, long startMs, int count) {}

    /** Counts nothing before {@link #turn}. */
    public WriteBack(IntSupplier logCount, Clock clock) {
        this.logCount = logCount;
        this.clock = clock;
    }

    /** The new bytes of one log. */
    public final class Log {
        private final Supplier<Future<Boolean>> sync;
        private final AtomicLong newBytes = new AtomicLong();

        /** Until the end of its sync. */
        private final AtomicBoolean isDue = new AtomicBoolean();

        private Log(Supplier<Future<Boolean>> sync) {
            this.sync = sync;
        }

        public void onAppend(int sizeBytes) {
            if (!isOn) {
                return;
            }
            long now = newBytes.addAndGet(sizeBytes);
            if (now >= stepBytes) {
                long more = backlogOf(now) - backlogOf(now - sizeBytes);
                long backlog = backlogBytes.addAndGet(more);
                becomeDue();
                if (backlog >= URGENT_BYTES && backlog - more < URGENT_BYTES) {
                    onDue.accept(0);
                }
            }
        }

        private void becomeDue() {
            if (isDue.compareAndSet(false, true)) {
                due.add(this);
                onDue.accept(ROUND_MS);
            }
        }
    }

    /**
     * For one more log.
     *
     * @param sync begins to write its new bytes, and handles its own failures. The result says whether there were any.
     */
    public Log add(Supplier<Future<Boolean>> sync) {
        return new Log(sync);
    }

    /** The listener has {@link #round} called within so many milliseconds, and does not wait. */
    public void whenDue(LongConsumer listener) {
        onDue = listener;
    }

    /** To be called regularly, because the steps depend on the number of logs. */
    public void turn(boolean on) {
        boolean wasOn = isOn;
        isOn = on;
        stepBytes = Math.max(MIN_STEP_BYTES, Math.min(FULL_STEP_BYTES, ALL_STEPS_BYTES / (1 + logCount.getAsInt())));
        if (on && !wasOn) {
            onDue.accept(ROUND_MS);
        }
    }

    /** Has the logs that are due now synced, while it is on. Returns whether there are any. */
    public boolean round() {
        int count;
        synchronized (this) {
            count = due.size();
            leftInRound = count;
        }
        startSyncs();
        return count > 0 && isOn;
    }

    /** How long the writer of so many bytes has to wait before its next write. */
    public long waitMs(int sizeBytes) {
        long backlog = backlogBytes.get();
        return backlog <= WritePace.FREE_BYTES || !isOn ? 0 : WritePace.waitMs(backlog - doneBytes(), sizeBytes);
    }

    /** The bytes that wait for the disk, without the first MiB of each log. */
    public long backlogBytes() {
        return Math.max(0, backlogBytes.get());
    }

    /** Since the start, with an estimate for the syncs that run. */
    public synchronized long writtenBytes() {
        return writtenBytes + doneBytes();
    }

    private synchronized long doneBytes() {
        return Math.min(runningBacklogBytes, speed.doneBytes(clock.monotonicMs()));
    }

    /** One thread at a time, so that syncs which end at once do not call each other. */
    private void startSyncs() {
        for (Sync next = take(true); next != null; next = take(false)) {
            Sync sync = next;
            sync.log().sync.get().onComplete(result -> onSynced(sync, result.succeeded() && result.result()));
        }
    }

    private synchronized @Nullable Sync take(boolean isFirst) {
        if (isFirst && isStarting) {
            return null;
        }
        long nowMs = clock.monotonicMs();
        isStarting = isOn
                && running < parallel.limit(nowMs)
                && !due.isEmpty()
                && (leftInRound > 0 || backlogBytes.get() >= URGENT_BYTES);
        if (!isStarting) {
            return null;
        }
        leftInRound = Math.max(0, leftInRound - 1);
        Log log = due.remove();
        Sync sync = new Sync(log, log.newBytes.getAndSet(0), nowMs, ++running);
        isAlone = running == 1;
        runningBacklogBytes += backlogOf(sync.bytes());
        speed.onBegin(sync.bytes(), nowMs);
        return sync;
    }

    private void onSynced(Sync sync, boolean wasWritten) {
        note(sync, wasWritten);
        Log log = sync.log();
        log.isDue.set(false);
        if (log.newBytes.get() >= stepBytes) {
            log.becomeDue();
        }
        startSyncs();
    }

    private synchronized void note(Sync sync, boolean wasWritten) {
        long nowMs = clock.monotonicMs();
        running--;
        runningBacklogBytes -= backlogOf(sync.bytes());
        backlogBytes.addAndGet(-backlogOf(sync.bytes()));
        writtenBytes += sync.bytes();
        speed.onEnd(sync.bytes(), wasWritten, nowMs);
        if (wasWritten && isAlone) {
            parallel.onAlone(nowMs - sync.startMs(), nowMs);
        } else if (wasWritten && sync.count() > 1) {
            parallel.onOneOf(sync.count(), nowMs - sync.startMs());
        }
    }

    private static long backlogOf(long newBytes) {
        return Math.max(0, newBytes - FULL_STEP_BYTES);
    }
}
