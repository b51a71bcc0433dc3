package io.highwater.broker.metrics.watch;

import io.highwater.broker.metrics.StallMetrics;
import io.highwater.scheduling.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts stalls, and logs one of them every ten minutes at most. Runs on the thread of {@link StallWatch}. */
public final class StallLog implements Consumer<Stall> {
    private static final Logger LOG = LoggerFactory.getLogger(StallLog.class);
    private static final long MIN_MINUTES_BETWEEN_LINES = 10;

    private final StallMetrics metrics;
    private long lastLineNanos = Clock.SYSTEM.nanos() - TimeUnit.MINUTES.toNanos(MIN_MINUTES_BETWEEN_LINES);

    public StallLog(StallMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void accept(Stall stall) {
        metrics.stalled(stall.kind() == Stall.Kind.LOCK);
        long nowNanos = Clock.SYSTEM.nanos();
        if (nowNanos - lastLineNanos >= TimeUnit.MINUTES.toNanos(MIN_MINUTES_BETWEEN_LINES)) {
            lastLineNanos = nowNanos;
            LOG.warn("Clients had to wait: {}", stall);
        }
    }
}
