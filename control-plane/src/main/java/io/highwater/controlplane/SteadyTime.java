package io.highwater.controlplane;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time for Kafka's quorum and network clients, which measure timeouts by {@link Time#milliseconds}. It does not follow a
 * step of the wall clock, but runs a tenth faster or slower until both agree: the metadata log gets its timestamps from it.
 * Any thread.
 */
public final class SteadyTime implements Time {
    /** That of this process. */
    public static final Time INSTANCE = new SteadyTime(Time.SYSTEM);

    /** So far behind, the machine has slept or had no time yet. To catch up at once costs at most an election. */
    private static final long JUMP_NS = TimeUnit.HOURS.toNanos(1);

    private static final long LOGGED_STEP_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int CORRECTION_DIVISOR = 10;
    private static final Logger LOG = LoggerFactory.getLogger(SteadyTime.class);

    private final Time machine;
    private long readAtNs;
    private long wallNs;

    /** Since 1970. */
    private long steadyNs;

    SteadyTime(Time machine) {
        this.machine = machine;
        this.readAtNs = machine.nanoseconds();
        this.wallNs = TimeUnit.MILLISECONDS.toNanos(machine.milliseconds());
        this.steadyNs = wallNs;
    }

    @Override
    public long milliseconds() {
        long stepNs;
        long nowNs;
        synchronized (this) {
            stepNs = advance();
            nowNs = steadyNs;
        }
        if (Math.abs(stepNs) >= LOGGED_STEP_NS) {
            LOG.warn(
                    "The clock of this machine has gone {} by {} s. Timestamps of records and their retention follow it",
                    stepNs < 0 ? "back" : "forward",
                    Math.round(Math.abs(stepNs) / 1e9));
        }
        return TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    /** Returns how far the wall clock has stepped since the last call. */
    private long advance() {
        long beforeNs;
        long nowWallNs;
        do { // a pause of the process between the readings would look like a step
            beforeNs = machine.nanoseconds();
            nowWallNs = TimeUnit.MILLISECONDS.toNanos(machine.milliseconds());
        } while (machine.nanoseconds() - beforeNs > LOGGED_STEP_NS / 2);
        long elapsedNs = beforeNs - readAtNs;
        long stepNs = nowWallNs - wallNs - elapsedNs;
        readAtNs = beforeNs;
        wallNs = nowWallNs;
        steadyNs += elapsedNs;
        long behindNs = wallNs - steadyNs;
        long mostNs = elapsedNs / CORRECTION_DIVISOR;
        steadyNs += behindNs > JUMP_NS ? behindNs : Math.max(-mostNs, Math.min(mostNs, behindNs));
        return stepNs;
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
