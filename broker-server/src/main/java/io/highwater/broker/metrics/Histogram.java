package io.highwater.broker.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram whose buckets are at most 1/8 of their value wide. Recording is one atomic increment and one addition, on
 * any thread. Quantiles are those of the last one or two minutes, or of the time since the second last scrape if that
 * is longer.
 */
final class Histogram {
    static final long WINDOW_NANOS = 60_000_000_000L;

    private static final double[] QUANTILES = {0.5, 0.75, 0.95, 0.98, 0.99, 0.999};
    private static final String[] QUANTILE_LABELS = {"0.50", "0.75", "0.95", "0.98", "0.99", "0.999"};

    private static final int SUB_BUCKET_BITS = 3;
    private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;
    /** The last bucket starts at 2^45, ten hours in nanoseconds. */
    static final int BUCKETS = (45 - SUB_BUCKET_BITS + 2) * SUB_BUCKETS;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
    private final LongAdder sum = new LongAdder();

    /**
     * The counts at the start of the window for quantiles, and one window later. Guarded by this, like all fields
     * below.
     */
    private long[] windowStart = new long[BUCKETS];

    private long[] nextWindowStart = new long[BUCKETS];
    private long rotatedAtNanos;

    void record(long value) {
        counts.getAndIncrement(bucketOf(value));
        sum.add(value);
    }

    /** All values since the start. */
    long count() {
        long count = 0;
        for (int i = 0; i < BUCKETS; i++) {
            count += counts.get(i);
        }
        return count;
    }

    /** The sum of all values since the start. */
    long sum() {
        return sum.sum();
    }

    /** Of each bucket, since the start. */
    long[] counts() {
        long[] now = new long[BUCKETS];
        for (int i = 0; i < BUCKETS; i++) {
            now[i] = counts.get(i);
        }
        return now;
    }

    /** Values at these quantiles between two results of {@link #counts}; 0 if there was none. */
    static double[] quantiles(double[] quantiles, long[] before, long[] now) {
        long total = 0;
        for (int i = 0; i < BUCKETS; i++) {
            total += now[i] - before[i];
        }
        double[] values = new double[quantiles.length];
        for (int i = 0; i < quantiles.length; i++) {
            values[i] = total == 0 ? 0 : valueAt((long) Math.ceil(quantiles[i] * total), before, now);
        }
        return values;
    }

    /** Values at these quantiles over the window; 0 if there was none. */
    synchronized double[] quantiles(double[] quantiles, long nowNanos) {
        long[] now = counts();
        double[] values = quantiles(quantiles, windowStart, now);
        if (nowNanos - rotatedAtNanos >= WINDOW_NANOS) {
            windowStart = nextWindowStart;
            nextWindowStart = now;
            rotatedAtNanos = nowNanos;
        }
        return values;
    }

    /**
     * Writes the quantiles that Kafka's histograms have, the sum and the count, after the family was started.
     *
     * @param unit what a value is divided by
     */
    void write(SeriesWriter out, double unit, long nowNanos, String... labels) {
        double[] values = quantiles(QUANTILES, nowNanos);
        String[] withQuantile = Arrays.copyOf(labels, labels.length + 2);
        withQuantile[labels.length] = "quantile";
        for (int i = 0; i < values.length; i++) {
            withQuantile[labels.length + 1] = QUANTILE_LABELS[i];
            out.sample(values[i] / unit, withQuantile);
        }
        out.part("_sum", sum() / unit, labels);
        out.part("_count", count(), labels);
        if (out.isForMBeans()) {
            writeSpread(out, unit, labels);
        }
        if (out.dialects().has(Dialects.Dialect.C)) {
            out.sample(count(), labels);
        }
    }

    /** Writes the same as {@link #write} would if all values were 0. */
    static void writeZero(SeriesWriter out, long count, String... labels) {
        String[] withQuantile = Arrays.copyOf(labels, labels.length + 2);
        withQuantile[labels.length] = "quantile";
        for (String quantile : QUANTILE_LABELS) {
            withQuantile[labels.length + 1] = quantile;
            out.sample(0L, withQuantile);
        }
        out.part("_sum", 0L, labels);
        out.part("_count", count, labels);
    }

    /** Of all values since the start, as in Kafka, and as exact as the buckets. */
    private void writeSpread(SeriesWriter out, double unit, String... labels) {
        long count = count();
        double mean = (double) sum() / Math.max(1, count);
        double min = mean;
        double max = mean;
        double squares = 0;
        for (int i = 0; i < BUCKETS; i++) {
            if (counts.get(i) > 0) {
                min = Math.min(min, middle(i));
                max = Math.max(max, middle(i));
                squares += counts.get(i) * Math.pow(middle(i) - mean, 2);
            }
        }
        out.part("_min", min / unit, labels);
        out.part("_max", max / unit, labels);
        out.part("_stddev", count < 2 ? 0 : Math.sqrt(squares / (count - 1)) / unit, labels);
    }

    private static double middle(int bucket) {
        return (lowerBound(bucket) + lowerBound(bucket + 1)) / 2.0;
    }

    private static double valueAt(long rank, long[] before, long[] now) {
        long seen = 0;
        for (int i = 0; i < BUCKETS; i++) {
            seen += now[i] - before[i];
            if (seen >= rank) {
                return middle(i);
            }
        }
        return lowerBound(BUCKETS);
    }

    static int bucketOf(long value) {
        if (value < SUB_BUCKETS) {
            return (int) Math.max(0, value);
        }
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(value);
        int subBucket = (int) (value >>> (exponent - SUB_BUCKET_BITS)) - SUB_BUCKETS;
        return Math.min(BUCKETS - 1, (exponent - SUB_BUCKET_BITS + 1) * SUB_BUCKETS + subBucket);
    }

    /** The lowest value of a bucket, inclusive. */
    static long lowerBound(int bucket) {
        if (bucket < SUB_BUCKETS) {
            return bucket;
        }
        int shift = bucket / SUB_BUCKETS - 1;
        return (long) (bucket % SUB_BUCKETS + SUB_BUCKETS) << shift;
    }
}
