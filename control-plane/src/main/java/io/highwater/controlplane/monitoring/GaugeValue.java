package io.highwater.controlplane.monitoring;

import com.yammer.metrics.core.Gauge;

/** The newest sample, as the type that Kafka has for it: clients of JMX cast it. */
final class GaugeValue extends Gauge<Number> implements BeanValues {
    private final BeanSpec.BeanKind kind;
    private volatile double newest;

    GaugeValue(BeanSpec.BeanKind kind) {
        this.kind = kind;
    }

    @Override
    public void set(String part, double value, long nowNanos) {
        newest = value;
    }

    @Override
    public Number value() {
        return switch (kind) {
            case BYTE -> Byte.valueOf((byte) newest);
            case INT -> Integer.valueOf((int) newest);
            case LONG -> Long.valueOf((long) newest);
            default -> Double.valueOf(newest);
        };
    }
}
