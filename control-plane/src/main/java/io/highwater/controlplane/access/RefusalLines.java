package io.highwater.controlplane.access;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the log lines about refusals between nodes, which repeat their requests many times a second. Any thread. */
public final class RefusalLines {
    /** Any client can pose as a node. */
    static final int MAX_PER_PERIOD = 50;

    static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier nanos;
    private final Set<List<Object>> logged = new HashSet<>();
    private long sinceNanos;

    public RefusalLines(LongSupplier nanos) {
        this.nanos = nanos;
        this.sinceNanos = nanos.getAsLong();
    }

    /** True once a minute for equal arguments. */
    public synchronized boolean isDue(Object... refusal) {
        long nowNanos = nanos.getAsLong();
        if (nowNanos - sinceNanos >= PERIOD_NANOS) {
            sinceNanos = nowNanos;
            logged.clear();
        }
        return logged.size() < MAX_PER_PERIOD && logged.add(List.of(refusal));
    }
}
