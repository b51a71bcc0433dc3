package io.highwater.replication.health;

/**
 * Settings for fencing brokers before their session times out.
 *
 * @param nodeId the id of this node, which does not check itself
 * @param graceMs {@code highwater.controller.disconnect.grace.ms}, the time between two connection attempts
 * @param heartbeatIntervalMs {@code broker.heartbeat.interval.ms}
 * @param sessionTimeoutMs {@code broker.session.timeout.ms}
 */
public record FencingSettings(int nodeId, long graceMs, long heartbeatIntervalMs, long sessionTimeoutMs) {}
