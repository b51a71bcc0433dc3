package io.highwater.console.view;

import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Stopwatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last {@link ClusterReport}: while nothing changes, and for a time that grows with what the report cost, so
 * that walks through very many partitions take a small share of a core. Any thread.
 */
final class SummaryCache {
    /** Reports may take one part in so many of a core. */
    private static final int SHARE = 200;

    /** Never older, whatever it costs: a broker's state and what is under-replicated are news. */
    private static final long MOST_STALE_NANOS = 2_000_000_000;

    private final Stopwatch age = new Stopwatch();
    private @Nullable Made last;

    private record Made(
            ClusterImage image,
            int controller,
            ClusterSummary.Late late,
            ClusterReport report,
            long atNanos,
            long costNanos) {}

    /** @param ageMs 0 unless the cluster has changed since the report was made */
    record Aged(ClusterReport report, long ageMs) {}

    // Identity: an image is one object from its publication to the next one's.
    @SuppressWarnings("ReferenceEquality")
    synchronized Aged get(
            ClusterImage image, int controller, ClusterSummary.Late late, Supplier<ClusterReport> making) {
        Made made = last;
        long startNanos = age.elapsedNanos();
        if (made != null) {
            boolean same = made.image == image && made.controller == controller && made.late.equals(late);
            if (same || startNanos - made.atNanos < Math.min(made.costNanos * SHARE, MOST_STALE_NANOS)) {
                return new Aged(made.report, same ? 0 : TimeUnit.NANOSECONDS.toMillis(startNanos - made.atNanos));
            }
        }
        ClusterReport report = making.get();
        long endNanos = age.elapsedNanos();
        last = new Made(image, controller, late, report, endNanos, endNanos - startNanos);
        return new Aged(report, 0);
    }
}
