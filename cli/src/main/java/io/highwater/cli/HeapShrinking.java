package io.highwater.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Repeater;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Gives the system back the heap that heavy work has needed. G1 shrinks the heap only when it marks the old generation,
 * which a calm node may not need for days. G1's own periodic collections never come while a node has traffic, and never
 * end while it has none. For one thread.
 */
final class HeapShrinking {
    static final long TICK_MS = 30_000;

    /** The node is calm if the collector has paused it for less than this in a tick, which is 1 % of the time. */
    static final long CALM_PAUSES_MS = 300;

    /** While collections leave the size as it is, their interval doubles up to about an hour. */
    static final int MAX_INTERVAL_TICKS = 128;

    private final LongSupplier heapBytes;
    private final LongSupplier pausedMs;
    private final Runnable collect;
    private final long firstBytes;
    private long lastBytes;
    private long lastPausedMs;
    private int intervalTicks = 1;
    private int calmTicks;

    /**
     * @param heapBytes what the heap has taken from the system; it never shrinks below its size now
     * @param pausedMs the sum of all pauses
     */
    HeapShrinking(LongSupplier heapBytes, LongSupplier pausedMs, Runnable collect) {
        this.heapBytes = heapBytes;
        this.pausedMs = pausedMs;
        this.collect = collect;
        this.firstBytes = heapBytes.getAsLong();
        this.lastBytes = firstBytes;
    }

    /** Watches this JVM until it ends. */
    static void start() {
        var shrinking = new HeapShrinking(
                Runtime.getRuntime()::totalMemory,
                HeapShrinking::pausedMsOfProcess,
                HeapShrinking::collectConcurrently);
        new Repeater("highwater-heap", shrinking::onTick, () -> {}, Clock.SYSTEM).start();
    }

    /** Returns the time until the next call. May wait for a collection. */
    long onTick() {
        long bytes = heapBytes.getAsLong();
        if (bytes <= firstBytes) {
            lastBytes = bytes;
            return TICK_MS;
        }
        if (bytes != lastBytes) {
            intervalTicks = 1;
        }
        boolean hasGrown = bytes > lastBytes;
        long paused = pausedMs.getAsLong();
        if (!hasGrown && paused - lastPausedMs < CALM_PAUSES_MS && ++calmTicks >= intervalTicks) {
            calmTicks = 0;
            intervalTicks = Math.min(2 * intervalTicks, MAX_INTERVAL_TICKS);
            collect.run();
        }
        lastBytes = bytes;
        lastPausedMs = paused;
        return TICK_MS;
    }

    private static long pausedMsOfProcess() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    /** With other options, a collection would stop the node for its whole length. */
    private static void collectConcurrently() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (jvm != null
                && Stream.of("UseG1GC", "ExplicitGCInvokesConcurrent")
                        .allMatch(name -> jvm.getVMOption(name).getValue().equals("true"))) {
            System.gc();
        }
    }
}
