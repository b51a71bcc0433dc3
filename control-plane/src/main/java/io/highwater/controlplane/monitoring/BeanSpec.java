package io.highwater.controlplane.monitoring;

/**
 * One of Kafka's metrics, without its tags: the MBean {@code DOMAIN:type=TYPE,name=NAME}.
 *
 * @param eventType what a meter counts; empty for other kinds
 */
public record BeanSpec(String domain, String type, String name, BeanKind kind, String eventType) {
    /** Decides which attributes it has. */
    public enum BeanKind {
        /** Gauges, by the Java type of their {@code Value}. */
        BYTE,
        INT,
        LONG,
        DOUBLE,
        METER,
        /** A meter of nanoseconds per nanosecond, made from a share of time. */
        SHARE,
        HISTOGRAM,
        TIMER,
        /** The attribute {@code NAME} of the MBean {@code DOMAIN:type=TYPE}. */
        ATTRIBUTE
    }
}
