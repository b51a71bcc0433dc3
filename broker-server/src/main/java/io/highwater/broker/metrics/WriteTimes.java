package io.highwater.broker.metrics;

import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Reads how long Produce requests take, without moving the window of the metrics. One thread. */
public final class WriteTimes {
    private static final double NANOS_PER_MS = 1e6;

    private final NetworkMetrics network;
    private long[] counted = new long[Histogram.BUCKETS];

    /** From the last byte of a request to the write of its answer. */
    public record Quantiles(float medianMs, float p99Ms) {}

    /** Has taken nothing yet. */
    public WriteTimes(NetworkMetrics network) {
        this.network = network;
    }

    /** Of the requests since the last call; null if there were none. */
    public @Nullable Quantiles take() {
        Histogram times = network.totalTimes(ApiKeys.PRODUCE);
        if (times == null) {
            return null;
        }
        long[] before = counted;
        counted = times.counts();
        double[] nanos = Histogram.quantiles(new double[] {0.5, 0.99}, before, counted);
        return nanos[1] == 0
                ? null
                : new Quantiles((float) (nanos[0] / NANOS_PER_MS), (float) (nanos[1] / NANOS_PER_MS));
    }
}
