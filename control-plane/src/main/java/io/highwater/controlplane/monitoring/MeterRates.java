package io.highwater.controlplane.monitoring;

import com.yammer.metrics.core.YammerViews;
import java.util.Arrays;

/** Exponentially weighted rates over 1, 5 and 15 minutes, from samples at any intervals. Any thread. */
final class MeterRates implements BeanValues, YammerViews.Rates {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double[] WINDOW_SECONDS = {60, 300, 900};

    private final boolean ofShare;
    private final double[] rates = new double[WINDOW_SECONDS.length];
    private boolean started;
    private long startNanos;
    private double startCount;
    private long sampledAtNanos;
    private double count;

    /**
     * @param ofShare whether samples are shares of time, and rates are per nanosecond; otherwise they are counts, and per second
     */
    MeterRates(boolean ofShare) {
        this.ofShare = ofShare;
    }

    @Override
    public synchronized void set(String part, double value, long nowNanos) {
        if (!started) {
            start(value, nowNanos);
        }
        long passedNanos = nowNanos - sampledAtNanos;
        if (passedNanos <= 0) {
            return;
        }
        double newCount = ofShare ? count + value * passedNanos : value;
        // A count starts again with a new topic of the same name.
        double rate = rate(newCount < count ? newCount : newCount - count, passedNanos);
        for (int i = 0; i < rates.length; i++) {
            double windowNanos = WINDOW_SECONDS[i] * NANOS_PER_SECOND;
            // The divisor leaves out the time before the first sample.
            double weight = Math.expm1(-passedNanos / windowNanos) / Math.expm1((startNanos - nowNanos) / windowNanos);
            rates[i] += weight * (rate - rates[i]);
        }
        count = newCount;
        sampledAtNanos = nowNanos;
    }

    private void start(double value, long nowNanos) {
        started = true;
        startNanos = nowNanos;
        sampledAtNanos = nowNanos;
        if (ofShare) {
            Arrays.fill(rates, value);
        } else {
            startCount = value;
            count = value;
        }
    }

    private double rate(double events, long nanos) {
        return nanos == 0 ? 0 : events / nanos * (ofShare ? 1 : NANOS_PER_SECOND);
    }

    @Override
    public synchronized long count() {
        return (long) count;
    }

    @Override
    public synchronized double meanRate() {
        return rate(Math.max(0, count - startCount), sampledAtNanos - startNanos);
    }

    @Override
    public synchronized double oneMinuteRate() {
        return rates[0];
    }

    @Override
    public synchronized double fiveMinuteRate() {
        return rates[1];
    }

    @Override
    public synchronized double fifteenMinuteRate() {
        return rates[2];
    }
}
