package io.highwater.broker.cluster.fencing;

import io.highwater.broker.config.BrokerConfig;

/**
 * Settings for fencing brokers before their session times out.
 *
 * @param nodeId the id of this node, which does not check itself
 * @param listener {@code inter.broker.listener.name}, the listener to connect to
 * @param graceMs {@code highwater.controller.disconnect.grace.ms}, the time between two connection attempts; negative:
 *     turned off
 * @param heartbeatIntervalMs {@code broker.heartbeat.interval.ms}
 * @param sessionTimeoutMs {@code broker.session.timeout.ms}
 */
public record FencingSettings(
        int nodeId, String listener, long graceMs, long heartbeatIntervalMs, long sessionTimeoutMs) {
    /** Reads the configuration. */
    public static FencingSettings of(BrokerConfig config) {
        return new FencingSettings(
                config.nodeId(),
                config.interBrokerListenerName(),
                config.getLong("highwater.controller.disconnect.grace.ms"),
                config.getInt("broker.heartbeat.interval.ms"),
                config.getInt("broker.session.timeout.ms"));
    }

    /** Whether brokers are fenced before their session times out. */
    public boolean fencesEarly() {
        return graceMs >= 0;
    }

    /** A broker without a heartbeat for this time is suspected. */
    long silenceMs() {
        return heartbeatIntervalMs + heartbeatIntervalMs / 2;
    }
}
