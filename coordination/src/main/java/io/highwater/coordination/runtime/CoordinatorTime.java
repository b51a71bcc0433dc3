package io.highwater.coordination.runtime;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;

/**
 * The time of the coordinators. They store it, as that of a commit, an assignment or the start of a transaction, and later
 * compare it with the time of any broker. So it is the wall clock, except that after a step back it goes on at half speed
 * until the wall clock has caught up. Sessions and rebalances are timed by the monotonic clock. Any thread.
 */
public final class CoordinatorTime implements Time {
    /** That of this process. */
    public static final Time INSTANCE = new CoordinatorTime(Time.SYSTEM);

    /** A longer step back sets a wrong date right, which must not be stored any longer. */
    private static final long MAX_AHEAD_NS = TimeUnit.DAYS.toNanos(1);

    private final Time machine;
    private long readAtNs;

    /** Since 1970. */
    private long lastNs;

    CoordinatorTime(Time machine) {
        this.machine = machine;
        this.readAtNs = machine.nanoseconds();
    }

    @Override
    public synchronized long milliseconds() {
        long nowNs = machine.nanoseconds();
        long wallNs = TimeUnit.MILLISECONDS.toNanos(machine.milliseconds());
        long leastNs = lastNs + (nowNs - readAtNs) / 2;
        readAtNs = nowNs;
        lastNs = leastNs - wallNs > MAX_AHEAD_NS ? wallNs : Math.max(wallNs, leastNs);
        return TimeUnit.NANOSECONDS.toMillis(lastNs);
    }

    @Override
    public long nanoseconds() {
        return machine.nanoseconds();
    }

    @Override
    public void sleep(long ms) {
        machine.sleep(ms);
    }
}
