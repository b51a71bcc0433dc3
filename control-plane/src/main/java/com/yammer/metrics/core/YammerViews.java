package com.yammer.metrics.core;

import com.yammer.metrics.stats.Snapshot;
import com.yammer.metrics.stats.UniformSample;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Metrics of this library that show values which are measured elsewhere. Reporters demand its own classes, whose constructors are visible only in this package.
 */
public final class YammerViews {
    /** Discards the task with which a meter would update its rates. Has no thread. */
    private static final ScheduledExecutorService NO_TICKS =
            new ScheduledThreadPoolExecutor(0, new ThreadPoolExecutor.DiscardPolicy());

    static {
        NO_TICKS.shutdown();
    }

    /** What a meter shows. */
    public interface Rates {
        long count();

        double meanRate();

        double oneMinuteRate();

        double fiveMinuteRate();

        double fifteenMinuteRate();
    }

    /** What a histogram shows. */
    public interface Distribution extends Sampling, Summarizable {
        long count();
    }

    private YammerViews() {}

    /** Adds an existing metric, unless the registry has one of that name. */
    public static void add(MetricsRegistry registry, MetricName name, Metric metric) {
        registry.getOrAdd(name, metric);
    }

    /** A meter whose rates are events per {@code rateUnit}. */
    public static Meter meter(Rates rates, String eventType, TimeUnit rateUnit) {
        return new Meter(NO_TICKS, eventType, rateUnit, Clock.defaultClock()) {
            @Override
            public long count() {
                return rates.count();
            }

            @Override
            public double meanRate() {
                return rates.meanRate();
            }

            @Override
            public double oneMinuteRate() {
                return rates.oneMinuteRate();
            }

            @Override
            public double fiveMinuteRate() {
                return rates.fiveMinuteRate();
            }

            @Override
            public double fifteenMinuteRate() {
                return rates.fifteenMinuteRate();
            }
        };
    }

    /** A histogram. */
    public static Histogram histogram(Distribution values) {
        return new Histogram(new UniformSample(0)) {
            @Override
            public long count() {
                return values.count();
            }

            @Override
            public double min() {
                return values.min();
            }

            @Override
            public double max() {
                return values.max();
            }

            @Override
            public double mean() {
                return values.mean();
            }

            @Override
            public double stdDev() {
                return values.stdDev();
            }

            @Override
            public double sum() {
                return values.sum();
            }

            @Override
            public Snapshot getSnapshot() {
                return values.getSnapshot();
            }
        };
    }

    /** A timer, in milliseconds and calls per second. */
    public static Timer timer(Distribution values, Rates rates) {
        return new Timer(NO_TICKS, TimeUnit.MILLISECONDS, TimeUnit.SECONDS) {
            @Override
            public long count() {
                return values.count();
            }

            @Override
            public double min() {
                return values.min();
            }

            @Override
            public double max() {
                return values.max();
            }

            @Override
            public double mean() {
                return values.mean();
            }

            @Override
            public double stdDev() {
                return values.stdDev();
            }

            @Override
            public double sum() {
                return values.sum();
            }

            @Override
            public Snapshot getSnapshot() {
                return values.getSnapshot();
            }

            @Override
            public double meanRate() {
                return rates.meanRate();
            }

            @Override
            public double oneMinuteRate() {
                return rates.oneMinuteRate();
            }

            @Override
            public double fiveMinuteRate() {
                return rates.fiveMinuteRate();
            }

            @Override
            public double fifteenMinuteRate() {
                return rates.fifteenMinuteRate();
            }
        };
    }
}
