package io.highwater.broker.metrics;

import io.highwater.broker.inspection.ReplicaState;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * Takes the series of a broker, family by family: for a scrape as {@link PrometheusText}, or for MBeans. Not thread-safe; one for each pass.
 */
public abstract class SeriesWriter {
    private final Dialects dialects;
    private final Collection<ReplicaState> replicas;

    /** Takes the text piece by piece. */
    @FunctionalInterface
    public interface Sink {
        /** The next {@code length} bytes, which are overwritten after this returns. What it throws ends the scrape. */
        void take(byte[] bytes, int length);

        /** The scrape keeps values of about this size while it waits for the sink. What this throws ends it. */
        default void keep(long bytes) {}
    }

    /** @param replicas as this scrape has found them */
    protected SeriesWriter(Dialects dialects, Collection<ReplicaState> replicas) {
        this.dialects = dialects;
        this.replicas = replicas;
    }

    /** Which names are wanted. */
    public Dialects dialects() {
        return dialects;
    }

    /** The replicas of this broker, the same for all families of this scrape. */
    Collection<ReplicaState> replicas() {
        return replicas;
    }

    /** Whether the series become Kafka's MBeans, so that costly ones which Kafka does not have can be left out. */
    public boolean isForMBeans() {
        return false;
    }

    /** Whether a sum may include this topic. */
    boolean shows(String topic) {
        return true;
    }

    /** A source keeps values of about this size while it writes them, which takes as long as the reader likes. */
    void keep(long bytes) {}

    /** Starts a family; its samples follow. */
    public abstract SeriesWriter family(String name, String type, String help);

    /**
     * Starts a family of gauges; of no type if the name has an ending that Prometheus keeps for histograms and
     * summaries, as some of Kafka's have.
     */
    public SeriesWriter gauge(String name, String help) {
        boolean reserved = name.endsWith("_count") || name.endsWith("_sum") || name.endsWith("_bucket");
        return family(name, reserved ? "untyped" : "gauge", help);
    }

    /** Starts a family of counters; {@code name} ends in {@code _total}. */
    public SeriesWriter counter(String name, String help) {
        return family(name, "counter", help);
    }

    /**
     * One of Kafka's meters, whose counter has another name in each dialect.
     *
     * @param stem without what the dialects put behind it: {@code kafka_server_brokertopicmetrics_bytesin}
     * @param samples writes all samples of the family; called once for each name
     */
    public void meter(String stem, String help, Consumer<SeriesWriter> samples) {
        dialects.meter(stem, (name, type) -> {
            family(name, type, help);
            samples.accept(this);
        });
    }

    /** As {@link #meter}, for a share between 0 and 1 that Kafka calls a percentage. */
    public void percent(String stem, String help, Consumer<SeriesWriter> samples) {
        dialects.percent(stem, name -> {
            gauge(name, help);
            samples.accept(this);
        });
    }

    /**
     * Writes one sample of the family.
     *
     * @param labels name, value, name, value and so on; values may contain anything
     */
    public SeriesWriter sample(long value, String... labels) {
        return part("", value, labels);
    }

    /** The same for a value that need not be whole. */
    public SeriesWriter sample(double value, String... labels) {
        return part("", value, labels);
    }

    /** The same with something behind the family's name, such as {@code _count}. */
    public SeriesWriter part(String suffix, long value, String... labels) {
        return part(suffix, (double) value, labels);
    }

    /** The same for a value that need not be whole. */
    public abstract SeriesWriter part(String suffix, double value, String... labels);

    /** The same for a replica; a scrape does this without garbage. */
    public SeriesWriter partition(String topic, int partition, long value) {
        return sample(value, "topic", topic, "partition", Integer.toString(partition));
    }

    /** The same with one more label that is a number. */
    public SeriesWriter partition(String topic, int partition, String label, int labelValue, long value) {
        return partition(topic, partition, label, labelValue, (double) value);
    }

    /** The same for a value that need not be whole. */
    public SeriesWriter partition(String topic, int partition, String label, int labelValue, double value) {
        return sample(
                value, "topic", topic, "partition", Integer.toString(partition), label, Integer.toString(labelValue));
    }
}
