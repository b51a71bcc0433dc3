package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiRequest;
import io.highwater.coordination.group.GroupCoordination;

/**
 * The heartbeat interval for a member of a consumer or streams group: the configured one, or a shorter one with
 * {@value #SETTING}. Any thread.
 */
public final class HeartbeatPace {
    public static final String SETTING = "highwater.group.fast.rebalance.enable";

    /**
     * The only client that gets short intervals. librdkafka also takes the interval as the timeout of a heartbeat, and
     * cannot be recognized: its bindings and applications give it names of their own.
     */
    private static final String JAVA_CLIENT = "apache-kafka-java";

    /** Java's consumer sends no faster. */
    private static final long MIN_INTERVAL_MS = 100;

    /** So a steady member sends less than twice as many heartbeats as with Kafka's 5 s. */
    private static final long MAX_INTERVAL_MS = 3_000;

    private final boolean isFast;
    private final GroupCoordination groups;

    public HeartbeatPace(boolean isFast, GroupCoordination groups) {
        this.isFast = isFast;
        this.groups = groups;
    }

    /** It is short after a change, because members then wait for each other, and more changes often follow. */
    int intervalMs(ApiRequest request, String group, int configuredMs) {
        if (!isFast
                || !JAVA_CLIENT.equals(
                        request.caller().connection().software().get().softwareName())) {
            return configuredMs;
        }
        long afterChangeMs = Math.max(MIN_INTERVAL_MS, groups.history().msSinceChange(group) / 8);
        return (int) Math.min(afterChangeMs, Math.min(MAX_INTERVAL_MS, configuredMs));
    }
}
