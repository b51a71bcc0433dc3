package io.highwater.controlplane.monitoring;

/** Takes the samples of one series, and shows them as a metric of Kafka. One thread writes, any may read. */
public interface BeanValues {
    /**
     * Takes the newest sample.
     *
     * @param part empty for the value itself; of a distribution: a quantile such as {@code 0.99}, or {@code _count}, {@code _sum}, {@code _min}, {@code _max}, {@code _stddev}
     */
    void set(String part, double value, long nowNanos);
}
