package io.highwater.controlplane.monitoring;

import com.yammer.metrics.core.YammerViews;
import com.yammer.metrics.stats.Snapshot;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The newest samples of a distribution. Any thread. */
final class SummaryValues implements BeanValues, YammerViews.Distribution {
    private final Map<String, Double> totals = new ConcurrentHashMap<>();
    private final NavigableMap<Double, Double> quantiles = new ConcurrentSkipListMap<>();
    private final MeterRates rates = new MeterRates(false);

    @Override
    public void set(String part, double value, long nowNanos) {
        if (part.equals("_count")) {
            rates.set("", value, nowNanos);
        } else if (part.startsWith("_")) {
            totals.put(part, value);
        } else {
            quantiles.put(Double.valueOf(part), value);
        }
    }

    MeterRates rates() {
        return rates;
    }

    @Override
    public long count() {
        return rates.count();
    }

    @Override
    public double mean() {
        return sum() / Math.max(1, count());
    }

    @Override
    public double sum() {
        return totals.getOrDefault("_sum", 0.0);
    }

    @Override
    public double min() {
        return totals.getOrDefault("_min", 0.0);
    }

    @Override
    public double max() {
        return totals.getOrDefault("_max", 0.0);
    }

    @Override
    public double stdDev() {
        return totals.getOrDefault("_stddev", 0.0);
    }

    /** For a quantile that is not measured, it has the next higher one. */
    @Override
    public Snapshot getSnapshot() {
        return new Snapshot(
                quantiles.values().stream().mapToDouble(Double::doubleValue).toArray()) {
            @Override
            public double getValue(double quantile) {
                Map.Entry<Double, Double> measured = quantiles.ceilingEntry(quantile);
                return measured == null ? max() : measured.getValue();
            }
        };
    }
}
