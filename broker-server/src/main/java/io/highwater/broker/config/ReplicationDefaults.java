package io.highwater.broker.config;

import java.util.LinkedHashMap;
import java.util.Map;

/** How a cluster on one machine replicates: one replica for each broker, at most three, and a majority in sync. */
public final class ReplicationDefaults {
    private static final int MAX_REPLICAS = 3;

    private ReplicationDefaults() {}

    /** In the order of a settings file. */
    public static Map<String, String> of(int brokers) {
        int count = Math.min(brokers, MAX_REPLICAS);
        String replicas = Integer.toString(count);
        String majority = Integer.toString(count / 2 + 1);
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("default.replication.factor", replicas);
        settings.put("min.insync.replicas", majority);
        settings.put("offsets.topic.replication.factor", replicas);
        settings.put("transaction.state.log.replication.factor", replicas);
        settings.put("transaction.state.log.min.isr", majority);
        settings.put("share.coordinator.state.topic.replication.factor", replicas);
        settings.put("share.coordinator.state.topic.min.isr", majority);
        return settings;
    }
}
